package flow

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Graph holds all boxes and arrows of a cluster. It is immutable.
type Graph struct {
	nodes      []*node // the most important first
	bySubject  map[trouble.Subject]*node
	incomplete map[string]bool // by account
}

type node struct {
	Box
	in, out     []*link // those to the most important nodes first
	index, rank int     // index is the order in which the services added the nodes
	// The rate is measured since older. newer replaces it once it is rateWindow old.
	older, newer reading
}

type link struct {
	Arrow
	from, to *node
}

// reading is a Traffic.Total at some time.
type reading struct {
	at    sqs.Time
	total uint64
}

const (
	rateWindow = 30 * time.Second
	// maxRateAge is the age beyond which a reading says nothing about the current rate.
	maxRateAge = 3 * rateWindow
)

func (n *node) measureRate(now sqs.Time, previous *Graph) {
	if n.Traffic.Name == "" {
		return
	}
	now = cmp.Or(n.Traffic.At, now)
	current := reading{now, n.Traffic.Total}
	n.older, n.newer = current, current
	if n.Traffic.OwnRate > 0 {
		n.Traffic.PerSecond = new(n.Traffic.OwnRate)
	}
	if previous == nil {
		return
	}
	// A total goes down if its resource is created again, or if a new leader starts counting.
	before := previous.bySubject[n.Subject]
	if before == nil || before.Traffic.Total > current.total || now.Sub(before.newer.at) > maxRateAge {
		return
	}
	if n.older, n.newer = before.older, before.newer; now.Sub(n.newer.at) >= rateWindow {
		n.older, n.newer = n.newer, current
	}
	if elapsed := now.Sub(n.older.at); elapsed >= time.Second {
		n.Traffic.PerSecond = new(float64(current.total-n.older.total) / elapsed.Seconds())
	}
}

// importance ranks a node for a map that cannot show all. It uses classes rather than figures, so that such a map does
// not change with every message.
func (n *node) importance() (rank int) {
	hasProblem := func(l *link) bool { return l.Problem != "" }
	for _, holds := range []bool{
		n.Severity == trouble.Critical,
		slices.ContainsFunc(n.in, hasProblem) || slices.ContainsFunc(n.out, hasProblem),
		n.Severity != "",
		len(n.in)+len(n.out) > 0,
		n.Traffic.OwnRate > 0 || n.Traffic.PerSecond != nil && *n.Traffic.PerSecond > 0 ||
			slices.ContainsFunc(n.Depths, func(d Depth) bool { return d.Messages > 0 }),
	} {
		if rank *= 2; holds {
			rank++
		}
	}
	return rank
}

func byRank(a, b *node) int { return cmp.Or(b.rank-a.rank, a.index-b.index) }

// guard returns the resource whose permissions apply to a node.
func (n *node) guard() trouble.Subject { return cmp.Or(n.Owner, n.Subject) }

// other returns the end of a link that is not n.
func (l *link) other(n *node) *node {
	if l.from == n {
		return l.to
	}
	return l.from
}

func accountSubject(id string) trouble.Subject {
	return trouble.Subject{Type: trouble.AccountSubject, Account: id, Name: id}
}
