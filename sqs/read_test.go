package sqs_test

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"holdfast.internal/sqs"
)

func reads(k sqs.QueueKey) []sqs.Read {
	return []sqs.Read{
		sqs.GetQueueUrl{Queue: k},
		sqs.GetQueueAttributes{Queue: k},
		sqs.ListQueues{Account: k.Account, Limit: 5},
		sqs.ListQueueTags{Queue: k},
		sqs.ListDeadLetterSourceQueues{Queue: k, Limit: 5},
		sqs.ListMessageMoveTasks{Source: k, Limit: 5},
	}
}

// compareReads runs every read-only command. Read must return the same result as Apply, and change nothing, not even
// the state's time.
func (g *generator) compareReads() string {
	names := append(modelQueues[:], "missing")
	k := key(names[g.steps%len(names)])
	all := reads(k)
	before := g.state.Freeze().AppendTo(nil)
	var responses [][2]any
	for _, q := range all {
		result, err := g.state.Read(g.at.Now, q)
		responses = append(responses, [2]any{result, err})
	}
	if !bytes.Equal(before, g.state.Freeze().AppendTo(nil)) {
		return "an answer has changed the state"
	}
	for i, q := range all {
		result, _, err := g.state.Apply(g.at, q)
		g.twin.Apply(g.at, q)
		early, earlyErr := g.state.Read(0, q) // an earlier time must be treated as the state's time
		if want := [2]any{result, err}; !reflect.DeepEqual(responses[i], want) || !reflect.DeepEqual([2]any{early, earlyErr}, want) {
			return fmt.Sprintf("%T%+v: got %+v, and %+v at an earlier time, want %+v", q, q, responses[i], early, want)
		}
	}
	return g.compareMissing(k)
}

// compareMissing checks that Missing agrees with Apply for every command that requires queue k to exist.
func (g *generator) compareMissing(k sqs.QueueKey) string {
	all := []sqs.Command{
		sqs.DeleteQueue{Queue: k},
		sqs.SetQueueAttributes{Queue: k},
		sqs.TagQueue{Queue: k},
		sqs.UntagQueue{Queue: k},
		sqs.PurgeQueue{Queue: k},
		sqs.SendMessageBatch{Queue: k},
		sqs.ReceiveMessage{Queue: k},
		sqs.DeleteMessageBatch{Queue: k},
		sqs.ChangeMessageVisibilityBatch{Queue: k},
		sqs.ControlMessages{Queue: k},
		sqs.ReleaseMessages{Queue: k},
		sqs.ParkGroup{Queue: k},
		sqs.UnparkGroup{Queue: k},
		sqs.UnparkGroups{Queue: k},
		sqs.MarkMessageDamaged{Queue: k},
		sqs.ReplacePolicy{Queue: k},
		sqs.StartMessageMoveTask{Source: k, Task: sqs.TaskID{1}},
		sqs.RedriveMessage{Source: k, Task: sqs.TaskID{1}},
		sqs.CancelMessageMoveTask{Source: k, Task: sqs.TaskID{1}},
	}
	for _, q := range reads(k) {
		all = append(all, q)
	}
	before := g.state.Freeze().AppendTo(nil)
	for _, c := range all {
		got, gotErr, missing := g.state.Missing(c)
		if missing != (c.Target() == k && !g.state.Has(k)) {
			return fmt.Sprintf("%T%+v: got missing %t", c, c, missing)
		}
		if !missing {
			continue
		}
		if want, _, err := g.state.Apply(g.at, c); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErr, err) {
			return fmt.Sprintf("%T%+v: got %+v, %v, want %+v, %v", c, c, got, gotErr, want, err)
		}
	}
	if !bytes.Equal(before, g.state.Freeze().AppendTo(nil)) {
		return "a command to what is missing has changed the state"
	}
	return ""
}

// Missing must return false, without allocating, for commands that can take effect.
func TestNotMissing(t *testing.T) {
	s := newPlayer(t).state
	for _, c := range []sqs.Command{sqs.CreateQueue{Queue: key("new")}, sqs.SendMessageBatch{Queue: key("q")}} {
		allocations := testing.AllocsPerRun(100, func() {
			if _, _, missing := s.Missing(c); missing {
				t.Fatalf("%T is missing", c)
			}
		})
		if allocations > 0 {
			t.Errorf("%T: got %v allocations, want none", c, allocations)
		}
	}
}
