package cluster

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func TestSchedulesFireOnceWhenLeadersAreKilled(t *testing.T) {
	const schedules, clients = 10_000, 100
	synctest.Test(t, func(t *testing.T) {
		c := newNodes(t, 3)
		var batches atomic.Int32
		victims := make(chan int, 2)
		for i := range c.configs {
			c.configs[i].Services = simServices
			c.configs[i].Workers = []worker.Factory{func(node worker.Node) worker.Worker {
				propose := node.ProposeWithBodies
				node.ProposeWithBodies = func(ctx context.Context, command raftfsm.Command, bodies [][]byte) (raftfsm.Outcome, error) {
					switch batches.Add(1) {
					case 10: // the leader dies after it has committed a batch
						defer func() {
							victims <- i
							<-ctx.Done()
						}()
					case 20: // the next leader dies with a batch that is only in its own log
						c.isolate(i)
						victims <- i
					}
					return propose(ctx, command, bodies)
				}
				return timerworker.For(scheduler.Name)(node)
			}}
			c.start(i)
		}
		c.awaitReady()
		n, due := c.list[c.awaitLeader()], time.Now().Add(10*time.Second).Truncate(time.Second)
		createQueue(t, n)
		config := scheduler.Config{
			Timing: scheduler.Timing{Expression: due.UTC().Format(simAtLayout)}, Target: simTargetSpec(queue.Name), DeleteAfterCompletion: true,
		}
		var creating sync.WaitGroup
		for client := range clients {
			creating.Go(func() {
				for i := range schedules / clients {
					name, first := fmt.Sprint(client, "-", i), sqs.Time(due.UnixMilli())
					command := scheduler.PutSchedule{Key: simScheduleKey(name), Config: config, Enabled: true, First: first}
					do(t, n, command, scheduler.AppendDetails(nil, scheduler.Details{Input: name}))
				}
			})
		}
		creating.Wait()

		for range 2 {
			c.await("a leader to kill", time.Minute, func() bool { return len(victims) > 0 })
			victim := <-victims
			c.kill(victim)
			c.heal()
			c.awaitLeader()
			c.start(victim)
		}
		c.await("all schedules gone", time.Minute, func() (gone bool) {
			c.list[c.awaitLeader()].machine.View(func(v raftfsm.View) { gone = scheduler.Count(v) == 0 })
			return gone
		})
		c.awaitApplied()
		for _, n := range c.list {
			messages, bodies := 0, map[string]bool{}
			n.machine.View(func(v raftfsm.View) {
				for m := range v.Queues().PeekAll(queue, v.Now()) {
					fetch, _ := v.Body(m.Body, m.Copy)
					stored, _ := fetch()
					content, _ := sqs.ParseContent(stored)
					messages, bodies[string(content.Body)] = messages+1, true
				}
			})
			if messages != schedules || len(bodies) != schedules {
				t.Errorf("%s: got %d messages of %d schedules, want one of each of %d", n.config.NodeName, messages, len(bodies), schedules)
			}
		}
	})
}
