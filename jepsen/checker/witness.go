package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/jepsen/history"
)

// commandOf names the command in the log that carries out each kind of operation.
var commandOf = map[history.Kind]string{
	history.Send:      "SendMessageBatch",
	history.Receive:   "ReceiveMessage",
	history.Collect:   "ReceiveMessage",
	history.Delete:    "DeleteMessageBatch",
	history.Change:    "ChangeMessageVisibilityBatch",
	history.Publish:   "PublishBatch",
	history.PutEvent:  "PublishEvents",
	history.SetFilter: "SetSubscriptionAttributes",
}

// logEntries maps each index of a Raft log to the commands in that entry.
type logEntries map[uint64][]history.Command

func checkWitness(r *run, v *verdict) {
	var logged []*history.Operation // sorted by Call
	for i := range r.all {
		o := &r.all[i]
		command := commandOf[o.Kind]
		if o.Outcome == history.OK && o.Index != 0 && command != "" && (command != "ReceiveMessage" || len(o.Messages) > 0) {
			logged = append(logged, o)
		}
	}
	checkIndexOrder(v, logged)
	logs := map[string]logEntries{}
	for _, node := range sortedKeys(r.options.Logs) {
		log := r.committed(node)
		log.checkResponses(v, node, logged)
		for _, other := range sortedKeys(logs) {
			if index, differ := log.firstDifference(logs[other]); differ {
				v.report(r.cluster.whenApplied(node, index), "committed entry %d is %s in the log of node %s, and %s in the log of node %s",
					index, describeEntry(log[index]), node, describeEntry(logs[other][index]), other)
			}
		}
		logs[node] = log
	}
}

// checkIndexOrder reports the first operation whose log index is not greater than that of an operation acknowledged
// before it began.
func checkIndexOrder(v *verdict, logged []*history.Operation) {
	responded := slices.SortedFunc(slices.Values(logged), func(a, b *history.Operation) int { return cmp.Compare(a.Return, b.Return) })
	highest := &history.Operation{}
	for _, o := range logged {
		for ; responded[0].Return < o.Call; responded = responded[1:] {
			if responded[0].Index > highest.Index {
				highest = responded[0]
			}
		}
		if o.Index <= highest.Index {
			v.report(shownBy(o, highest), "the %s %s became entry %d of the log, although the %s %s was already acknowledged as entry %d: the log has lost its tail",
				o.Kind, when(o), o.Index, highest.Kind, when(highest), highest.Index)
			return
		}
	}
}

// committed returns the log entries that a node had applied when it was last sampled. Later entries may come from a
// deposed leader.
func (r *run) committed(node string) logEntries {
	var applied uint64
	for _, s := range r.cluster.byNode[node] {
		applied = cmp.Or(s.Applied, applied)
	}
	log := logEntries{}
	for _, c := range r.options.Logs[node] {
		if c.Index <= applied {
			log[c.Index] = append(log[c.Index], c)
		}
	}
	return log
}

// checkResponses reports the first response that does not match the log entry whose index it carries.
func (log logEntries) checkResponses(v *verdict, node string, logged []*history.Operation) {
	for _, o := range logged {
		entry, kept := log[o.Index]
		if !kept {
			continue
		}
		if !slices.ContainsFunc(entry, func(c history.Command) bool { return carriesOut(c, o) }) {
			where := shownBy(o)
			where.Node = node
			v.report(where, "the %s on %s %s was acknowledged as entry %d, but in the log of node %s that entry is %s",
				o.Kind, cmp.Or(o.Queue, o.Topic), when(o), o.Index, node, describeEntry(entry))
			return
		}
		v.counters[AnswersInLogs]++
	}
}

func carriesOut(c history.Command, o *history.Operation) bool {
	topic := strings.TrimSuffix(c.Topic, "@events") // the log names an event bus with this suffix
	if c.Kind != commandOf[o.Kind] || cmp.Or(c.Queue, topic) != cmp.Or(o.Queue, o.Topic) {
		return false
	}
	var received int
	if _, err := fmt.Sscanf(c.Result, "ok, %d received", &received); err == nil {
		return received >= len(o.Messages) // a replayed response omits messages whose visibility timeout has expired
	}
	return c.Result == "" || strings.HasPrefix(c.Result, "ok")
}

// firstDifference returns the first index at which both logs have an entry and the entries differ. Results are compared
// only if both logs know them.
func (log logEntries) firstDifference(other logEntries) (index uint64, differ bool) {
	same := func(a, b history.Command) bool {
		if a.Result == "" || b.Result == "" {
			a.Result = b.Result
		}
		return a == b
	}
	for _, index := range sortedKeys(log) {
		if theirs, kept := other[index]; kept && !slices.EqualFunc(log[index], theirs, same) {
			return index, true
		}
	}
	return 0, false
}

// whenApplied returns a violation located at the first sample in which the node had applied the entry at index.
func (c *cluster) whenApplied(node string, index uint64) Violation {
	samples := c.byNode[node]
	return seenIn(samples[slices.IndexFunc(samples, func(s history.Sample) bool { return s.Applied >= index })])
}

func describeEntry(entry []history.Command) string {
	var commands []string
	for _, c := range entry {
		commands = append(commands, strings.TrimSpace(c.Kind+" "+cmp.Or(c.Queue, c.Topic)+" "+c.Result))
	}
	return fmt.Sprintf("%q (term %d, cluster time %d)", commands, entry[0].Term, entry[0].ClusterTime)
}
