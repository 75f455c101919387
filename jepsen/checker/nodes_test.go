package checker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// evidence is a 30-second recording of three nodes with n1 as leader. In second i, n2 responds to operation i, which is
// log entry i+1, and every node is sampled.
type evidence struct {
	operations []history.Operation
	samples    map[string][]history.Sample
	logs       map[string][]history.Command
}

func newEvidence() *evidence {
	e := &evidence{samples: map[string][]history.Sample{}, logs: map[string][]history.Command{}}
	for i := range int64(30) {
		at, index := time.Duration(i)*time.Second, uint64(i+1)
		e.operations = append(e.operations, history.Operation{
			ID: i, Kind: history.Publish, Topic: "t", Body: fmt.Sprint(i), Node: "n2", Call: at, Return: at + time.Millisecond, Outcome: history.OK, Index: index,
		})
		for node, role := range map[string]string{"n1": history.Leader, "n2": "follower", "n3": "follower"} {
			e.samples[node] = append(e.samples[node], history.Sample{
				Node: node, Call: at, Return: at + time.Millisecond, Ready: true, Role: role, Term: 1, Applied: index,
				ClusterTime: 1000 * i, Digests: []history.Digest{{Index: index / 10, Sum: "aa"}},
			})
			e.logs[node] = append(e.logs[node], history.Command{Index: index, Term: 1, Kind: "PublishBatch", Topic: "t", Result: "ok"})
		}
	}
	return e
}

// outage fails the operations of the first length seconds, and appends others to the history.
func (e *evidence) outage(length int, others ...history.Operation) {
	for i := range length {
		e.operations[i].Outcome, e.operations[i].Status = history.Fail, 503
	}
	e.operations = append(e.operations, others...)
}

// post adds HTTP delivery attempts of the first message at the given times, in seconds.
func (e *evidence) post(times ...time.Duration) {
	e.operations = append(e.operations, history.Operation{Kind: history.Subscribe, Topic: "t", Filter: history.Filter{To: 1}, Outcome: history.OK})
	for _, at := range times {
		e.operations = append(e.operations, history.Operation{Kind: history.Post, Topic: "t", Body: "0", Call: at * time.Second, Return: at * time.Second, Outcome: history.OK})
	}
}

// nodeTale is a test case that modifies the evidence. want lists the property and node of each expected violation.
type nodeTale struct {
	name, want string
	change     func(*evidence)
}

func talesOfNodes() []nodeTale {
	fault := func(name string, nodes ...string) history.Operation {
		return history.Operation{Kind: history.Fault, Fault: name, Nodes: nodes, Outcome: history.OK, Return: 12 * time.Second}
	}
	stall := history.Operation{Kind: history.Stall, Call: 8 * time.Second, Wait: 6 * time.Second}
	return []nodeTale{
		{"all is well", "", func(*evidence) {}},
		{"short outage", "", func(e *evidence) { e.outage(10) }},
		{"long outage", "P18-recovery n2", func(e *evidence) { e.outage(15) }},
		{"outage of a machine that stood still", "", func(e *evidence) { e.outage(15, stall) }},
		{"outage of a killed node", "", func(e *evidence) { e.outage(15, fault("kill", "n2")) }},
		{"outage without a majority", "", func(e *evidence) { e.outage(15, fault("kill", "n1", "n3")) }},
		{"outage with a majority", "P18-recovery n2", func(e *evidence) { e.outage(15, fault("kill", "n3")) }},
		{"outage long after the fault", "P18-recovery n2", func(e *evidence) { e.outage(28, fault("kill", "n2")) }},
		{"panic", "P18-recovery n3", func(e *evidence) { e.samples["n3"][29].Exit = 2 }},

		{"node is outvoted", "P19-agreement n3", func(e *evidence) { e.samples["n3"][28].Exit, e.samples["n3"][29].Exit = 8, 8 }},
		{"digest differs", "P19-agreement n1", func(e *evidence) { e.samples["n1"][29].Digests[0].Sum = "bb" }},
		{"whole state differs", "P19-agreement n2", func(e *evidence) {
			for node, sum := range map[string]string{"n1": "cc", "n2": "dd", "n3": "cc"} {
				e.samples[node][29].State = history.Digest{Index: 7, Sum: sum}
			}
		}},
		{"one against one blames neither", "P19-agreement ", func(e *evidence) {
			e.samples["n1"][29].State, e.samples["n2"][29].State = history.Digest{Index: 7, Sum: "cc"}, history.Digest{Index: 7, Sum: "dd"}
		}},
		{"whole state is no running digest", "", func(e *evidence) {
			e.samples["n1"][29].State = history.Digest{Index: e.samples["n1"][29].Digests[0].Index, Sum: "cc"}
		}},
		{"digest changes", "P19-agreement n2", func(e *evidence) { e.samples["n2"][15].Digests[0].Sum = "bb" }},

		{"index is given twice", "P19b-log n2", func(e *evidence) { e.operations[9].Index-- }},
		{"concurrent calls share an index", "", func(e *evidence) { e.operations[9].Index--; e.operations[8].Return += time.Second }},
		{"entry is another", "P19b-log n3, P19b-log n3", func(e *evidence) { e.logs["n3"][9].Topic = "u"; delete(e.logs, "n2") }},
		{"entry was refused", "P19b-log n1", func(e *evidence) {
			e.logs["n1"][9].Result, e.logs["n2"][9].Result, e.logs["n3"] = "NotFound", "", e.logs["n3"][20:]
		}},
		{"entries differ in time", "P19b-log n2", func(e *evidence) { e.logs["n2"][9].ClusterTime++; delete(e.logs, "n3") }},
		{"uncommitted entry differs", "", func(e *evidence) { e.logs["n3"][29].Topic = "u"; e.samples["n3"][29].Applied-- }},

		{"time leaps", "P20-clock n1", func(e *evidence) { e.samples["n1"][29].ClusterTime += 1000 }},
		{"slow answer", "", func(e *evidence) { e.samples["n1"][29].ClusterTime += 1000; e.samples["n1"][29].Return += time.Second }},
		{"time goes back", "P20-clock n1", func(e *evidence) { e.samples["n1"][3].ClusterTime -= 1001 }},
		{"time creeps", "P20-clock n1", func(e *evidence) {
			for i := range e.samples["n1"] {
				e.samples["n1"][i].ClusterTime /= 2
			}
		}},
		{"new leader shows its wall clock", "", func(e *evidence) { e.samples["n1"][29].ClusterTime += 3_600_000; e.samples["n1"][29].Term++ }},

		{"early attempts", "P14-retry n1", func(e *evidence) { e.post(8, 9, 9) }},
		{"attempts that the network held up", "", func(e *evidence) { e.post(8, 9, 9); e.outage(0, fault("split", "n1")) }},
		{"attempts that the harness saw late", "", func(e *evidence) { e.post(8, 9, 9); e.outage(0, stall) }},
		{"attempts of leaders that n1 does not know", "", func(e *evidence) { e.post(8, 9, 9); e.samples["n2"][9].Term++; e.samples["n3"][9].Term++ }},
	}
}

func TestNodesAreJudged(t *testing.T) {
	for _, c := range talesOfNodes() {
		t.Run(c.name, func(t *testing.T) {
			e := newEvidence()
			c.change(e)
			options := checker.Options{Logs: e.logs, Topics: map[string]checker.Topic{"t": {Endpoints: true, Retries: 3, RetryDelay: 2 * time.Second}}}
			for _, node := range []string{"n1", "n2", "n3"} {
				options.Samples = append(options.Samples, e.samples[node]...)
			}
			var found []string
			for _, v := range checker.Check(e.operations, options).Violations {
				t.Log(v.Text)
				found = append(found, v.Property+" "+v.Node)
			}
			if got := strings.Join(found, ", "); got != c.want {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}
