package workload

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

// The cost of checking one queue name for linearizability doubles with each call whose outcome is unknown, so the load
// uses many short-lived names.
const (
	liveNames      = 3
	callsPerName   = 60
	unknownPerName = 3
)

// registryKinds lists the calls made on a queue name. Repeated entries are chosen more often.
var registryKinds = []history.Kind{
	history.CreateQueue, history.CreateQueue, history.CreateQueue, history.DeleteQueue,
	history.Set, history.Tag, history.Get, history.Get, history.Get, history.ReadTag,
}

// registryLoad creates and deletes queues. Their names and URLs are those of a permanent queue, plus a number.
type registryLoad struct {
	queueLoad

	mu      sync.Mutex
	names   int // number of names used so far
	live    [liveNames]*queueName
	retired []*queueName // names no longer in use, whose queues tidy deletes
}

type queueName struct {
	Queue
	calls, unknown int
}

func newRegistryLoad(env *Env) Load {
	l := &registryLoad{queueLoad: queueLoad{env: env}}
	l.addQueue("registry", checker.Queue{})
	l.addRole(6, 0.8, l.use)
	l.addRole(2, 0.15, func(ctx context.Context, a *actor) { a.client.listQueues(ctx, l.prefix()) })
	l.addRole(1, 0.1, l.tidy)
	l.require(30, checker.RegistryCalls)
	l.require(3, checker.QueueLists)
	return l
}

func (l *registryLoad) prefix() string { return l.queues[0].Name + "-" }

func (l *registryLoad) use(ctx context.Context, a *actor) {
	name, kind := l.name(a.random.IntN(liveNames)), registryKinds[a.random.IntN(len(registryKinds))]
	var value string
	switch kind {
	case history.CreateQueue:
		value = strconv.Itoa(1 + a.random.IntN(2)) // few values, so that it often matches the existing queue's
	case history.Set, history.Tag:
		value = strconv.Itoa(1 + a.random.IntN(1000))
	}
	if a.client.manage(ctx, kind, name.Queue, value).Outcome == history.Info {
		l.mu.Lock()
		defer l.mu.Unlock()
		name.unknown++
	}
}

// name returns the i-th live name and counts a call on it. It first replaces a name that has reached its limits.
func (l *registryLoad) name(i int) *queueName {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := l.live[i]; n != nil && (n.calls >= callsPerName || n.unknown >= unknownPerName) {
		l.retired, l.live[i] = append(l.retired, n), nil
	}
	if l.live[i] == nil {
		l.names++
		suffix := fmt.Sprint("-", l.names)
		l.live[i] = &queueName{Queue: Queue{Name: l.queues[0].Name + suffix, URL: l.queues[0].URL + suffix}}
	}
	l.live[i].calls++
	return l.live[i]
}

// tidy deletes the queues of retired names. If the outcome of a delete is unknown, the queue is left to Remove.
func (l *registryLoad) tidy(ctx context.Context, a *actor) {
	l.mu.Lock()
	retired := l.retired
	l.retired = nil
	l.mu.Unlock()
	retired = slices.DeleteFunc(retired, func(n *queueName) bool {
		o := a.client.manage(ctx, history.DeleteQueue, n.Queue, "")
		return o.Outcome != history.Fail || o.Error == history.NoSuchQueue
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.retired = append(l.retired, retired...)
}

func (l *registryLoad) Remove(ctx context.Context) error {
	names := []string{l.queues[0].Name}
	for i := range l.names {
		names = append(names, fmt.Sprint(l.prefix(), i+1))
	}
	return l.env.NewClient().removeQueues(ctx, names)
}
