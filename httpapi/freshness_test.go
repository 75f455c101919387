package httpapi_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/line"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// laggard imitates a lagging follower of the world's node: it catches up only when Sync is called. Its only resource is
// the queue q.
type laggard struct {
	*cluster.Node
	view   atomic.Pointer[laggardView]
	cutOff atomic.Bool
	ahead  atomic.Int64 // clock offset in milliseconds

	beforeDo   func()
	beforePoll func(*line.Poll)
}

type laggardView struct {
	settings   raftfsm.Settings
	identities *iam.State
	queue      *raftfsm.Resource
}

func (l *laggard) Settings() raftfsm.Settings                     { return l.view.Load().settings }
func (l *laggard) Identities() *iam.State                         { return l.view.Load().identities }
func (l *laggard) Resource(raftfsm.ResourceKey) *raftfsm.Resource { return l.view.Load().queue }
func (l *laggard) Now() sqs.Time                                  { return l.Node.Now() + sqs.Time(l.ahead.Load()) }

func (l *laggard) Sync(context.Context) error {
	if l.cutOff.Load() {
		return cluster.ErrNoLeader
	}
	l.view.Store(&laggardView{l.Node.Settings(), l.Node.Identities(), l.Node.Resource(raftfsm.ResourceKey{Account: accountA, Name: "q"})})
	return nil
}

func (l *laggard) Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	if l.beforeDo != nil {
		l.beforeDo()
	}
	return l.Node.Do(ctx, c, bodies...)
}

func (l *laggard) Poll(ctx context.Context, p line.Poll) (cluster.Delivery, error) {
	if l.beforePoll != nil {
		l.beforePoll(&p)
	}
	return l.Node.Poll(ctx, p)
}

// through starts an API server backed by l, and returns a copy of the actor that uses that server.
func (a actor) through(l *laggard) actor {
	w := *a.w
	l.Node = w.node
	l.Sync(w.t.Context())
	w.url, a.w = "http://"+serveBroker(w.t, nil, l, httpapi.Config{}).addr, &w
	return a
}

// receiveWhile starts a long poll on l and, while the poll waits, calls change and then sends a message.
func (a actor) receiveWhile(to api, l *laggard, change func()) response {
	var meanwhile sync.WaitGroup
	defer meanwhile.Wait()
	var polls atomic.Int32
	l.beforePoll = func(p *line.Poll) {
		if polls.Add(1) == 1 {
			p.Wait = time.Hour // long enough for any slow machine
			p.Parked = sync.OnceFunc(func() { meanwhile.Go(func() { change(); a.w.root.sendTo(to, "q") }) })
		} else if p.Waited == 0 {
			a.w.t.Error("the wait begins anew")
		}
	}
	return a.through(l).either(to, "ReceiveMessage", `"QueueUrl":"q","WaitTimeSeconds":20`, "QueueUrl=q&WaitTimeSeconds=20")
}

func (w *world) expectUntouchedMessage() {
	w.t.Helper()
	w.root.post(sqsJSON, "ReceiveMessage", `{"QueueUrl":"q","AttributeNames":["All"]}`).expect(w.t, 200, `"ApproximateReceiveCount":"1"`)
}

func TestNodeThatIsBehind(t *testing.T) {
	playInWorlds(t, map[string]func(*testing.T, *world, api){
		"key": func(t *testing.T, w *world, to api) {
			w.full.give(says("Allow", "iam:*"))
			full, ofIAM := w.full.through(new(laggard)), api{"IAM", "iam", "2010-05-08"}
			for _, call := range []func() response{
				func() response { return full.try(to, "ReceiveMessage") },
				func() response { return full.sendTo(to, "q") },
				func() response { return full.try(to, "ReceiveMessage") },
				func() response { return full.try(to, "ListQueues") },
				func() response { return full.call(stsQuery, "GetCallerIdentity") },
				func() response { return full.call(ofIAM, "CreateUser", "UserName", "new") },
				func() response { return full.call(ofIAM, "ListUsers") },
			} {
				w.change(iam.SetKeyActive{Account: accountA, User: "full", ID: full.key.ID})
				call().expect(t, 403, "security token")
				w.change(iam.SetKeyActive{Account: accountA, User: "full", ID: full.key.ID, Active: true})
				call().expect(t, 200)
			}
			if c := w.node.Queues()[0].Counters; c.Sent != 1 || c.Received != 1 {
				t.Errorf("got %+v, want one message sent and received", c)
			}
		},
		"52 policies and tags": func(t *testing.T, w *world, to api) {
			none := w.none.through(new(laggard))
			for i, change := range []func(){
				func() { w.none.give(says("Allow", "*")) },
				func() { w.none.give(says("Allow", "sns:*")) },
				func() { w.queueSays(says("Allow", "*", about("*"))) },
				func() { w.queueSays(says("Allow", "*", about("*"), provided("Null", "aws:ResourceTag/k", "false"))) },
				func() { w.root.try(to, "TagQueue") },
				func() { w.root.try(to, "UntagQueue") },
				func() { w.do(raftfsm.SetSetting{Name: "access", Value: "open"}) },
				func() { w.do(raftfsm.SetSetting{Name: "access", Value: "enforce"}) },
			} {
				change()
				if r, want := none.sendTo(to, "q"), []int{200, 403}[i%2]; r.status != want {
					t.Errorf("change %d: got %s, want %d", i, r.body, want)
				}
			}
		},
		"no refusal without a leader": func(t *testing.T, w *world, to api) {
			l := new(laggard)
			none := w.none.through(l)
			l.cutOff.Store(true)
			none.sendTo(to, "q").expect(t, 503)
			none.key.ID = "AKIAUNKNOWN"
			none.sendTo(to, "q").expect(t, 503)
		},
		"changes before every command": func(t *testing.T, w *world, to api) {
			var changes atomic.Int32
			churn := func() {
				sid := fmt.Sprint(changes.Add(1))
				w.full.give(says("Allow", "*", `"Sid":"`+sid+`"`))
				w.root.call(sqsQuery, "TagQueue", "QueueUrl", "q", "Tag.1.Key", "k", "Tag.1.Value", sid)
			}
			w.none.give(says("Allow", "*"))
			if w.none.through(&laggard{beforeDo: churn}).sendTo(to, "q").expect(t, 200); changes.Load() != 1 {
				t.Errorf("changes to others took %d attempts", changes.Load())
			}
			w.full.through(&laggard{beforeDo: churn}).sendTo(to, "q").expect(t, 403, "RequestThrottled")
		},
		"53 parked, permission removed": func(t *testing.T, w *world, to api) {
			w.full.receiveWhile(to, new(laggard), func() { w.full.give(says("Deny", "*")) }).expect(t, 403, identityDeny)
			w.expectUntouchedMessage()
		},
		"parked, permission runs out": func(t *testing.T, w *world, to api) {
			l := new(laggard)
			w.none.give(says("Allow", "*", provided("DateLessThan", "aws:CurrentTime", w.none.now().Add(time.Hour).Format(time.RFC3339))))
			w.none.receiveWhile(to, l, func() { l.ahead.Store(time.Hour.Milliseconds()) }).expect(t, 403, noIdentityAllow)
			w.expectUntouchedMessage()
		},
		"parked, still allowed": func(t *testing.T, w *world, to api) {
			w.full.receiveWhile(to, new(laggard), func() { w.full.give(says("Deny", "sns:*")) }).expect(t, 200, "ReceiptHandle")
		},
	})
}
