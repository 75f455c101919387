package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/testutil/testenv"
)

// Every membership change completes and no acknowledged message is lost, although nodes are killed and links are cut
// during and between its steps.
func TestChangesOfMembersUnderFaults(t *testing.T) {
	t.Parallel()
	seeds := testenv.Size[uint64](t, 1, 2, 100)
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			inCluster(t, func(t *testing.T, c *nodes) {
				c.newcomer()
				c.newcomer()
				s := &churn{nodes: c, random: rand.New(rand.NewPCG(seed, 0))}
				for round := range 8 {
					s.round(round)
					c.expectVoters()
					if got := c.stored(); got < s.acknowledged || got > s.sent {
						t.Fatalf("got %d messages of %d sent and %d acknowledged", got, s.sent, s.acknowledged)
					}
				}
			})
		})
	}
}

// churn makes random membership changes. Between rounds, the running nodes are exactly the members.
type churn struct {
	*nodes
	random             *rand.Rand
	sent, acknowledged int
}

func (s *churn) running() (list []int) {
	for i, n := range s.list {
		if n != nil {
			list = append(list, i)
		}
	}
	return list
}

func (s *churn) oneOf(list []int) int { return list[s.random.IntN(len(list))] }

func (s *churn) round(round int) {
	i := s.random.IntN(len(s.list))
	rest := slices.DeleteFunc(s.running(), func(j int) bool { return j == i })
	if len(rest) == 0 {
		return
	}
	action := s.prepare(i, round)
	s.t.Log(action, s.self(i))
	for range 4 {
		s.disturbedStep(s.oneOf(rest), MemberChange{Action: action, Name: s.self(i).Name, Address: s.address(i)})
	}
	s.await("the end of the change", 2*time.Minute, func() bool {
		time.Sleep(pingEvery)
		p, _ := s.step(s.oneOf(rest), action, i) // errors are temporary, and stop once the faults have ended
		return p.Stage == StageDone
	})
	if action == RemoveMember {
		s.awaitReason(i, "this node was removed")
		s.stop(i)
	}
}

// prepare picks a membership change for node i, and starts the node as an operator would for that change.
func (s *churn) prepare(i, round int) (action MemberAction) {
	switch choice := s.random.IntN(3); {
	case s.list[i] == nil:
		action = AddMember
		s.wipe(i)
	case choice == 0:
		return RemoveMember
	case choice == 1 && len(s.running()) > 2:
		action = ReplaceMember
		s.kill(i)
		s.wipe(i)
	default:
		action = MoveMember
		s.kill(i)
		s.relocate(i, fmt.Sprint("moved:", round+1))
	}
	s.start(i)
	return action
}

// disturbedStep requests a membership change and sends a message during a random fault, then repairs the fault.
func (s *churn) disturbedStep(through int, change MemberChange) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Second)
	defer cancel()
	n, asked := s.list[through], make(chan struct{})
	go func() {
		defer close(asked)
		for ; ctx.Err() == nil; ctxtime.Sleep(ctx, 200*time.Millisecond) {
			_, _ = n.ChangeMembers(ctx, change)
		}
	}()
	time.Sleep(time.Duration(s.random.IntN(4)) * 200 * time.Millisecond)
	victim := s.oneOf(s.running())
	if leader := s.leader(); s.random.IntN(2) == 0 && leader >= 0 {
		victim = leader
	}
	switch s.random.IntN(4) {
	case 0:
		s.kill(victim)
		defer s.start(victim)
	case 1:
		s.isolate(victim)
	case 2:
		s.cut(victim, s.oneOf(s.running()))
	default:
		_ = s.list[victim].group.raft.Load().Snapshot().Error() // fails if there is nothing new to snapshot
	}
	s.sent++
	command, body := sendMessage("m", 0)
	if _, err := n.Do(ctx, command, body); err == nil {
		s.acknowledged++
	}
	<-asked
	s.heal()
}
