package flow

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Builder collects the boxes and arrows of all services, in any order.
type Builder struct {
	// FunctionOwner, if set, returns the account to which the function belongs that an account invokes by a name.
	FunctionOwner func(account, name string) string

	account string
	graph   *Graph
	links   map[linkKey]*link
	watches []Arrow
}

type linkKey struct {
	from, to    *node
	deadLetters bool
}

// NewBuilder returns an empty Builder. account is the cluster's own, to which functions belong by default.
func NewBuilder(account string) *Builder {
	return &Builder{account: account, graph: &Graph{bySubject: map[trouble.Subject]*node{}, incomplete: map[string]bool{}}, links: map[linkKey]*link{}}
}

// Function returns the subject of a function of the cluster's account, whose name may include a version or alias.
func (b *Builder) Function(name string) trouble.Subject {
	name, _, _ = strings.Cut(name, ":")
	return trouble.Subject{Type: FunctionSubject, Account: b.account, Name: name}
}

// FunctionOf returns the subject of the function that an account invokes by a name.
func (b *Builder) FunctionOf(account, name string) trouble.Subject {
	s := b.Function(name)
	if b.FunctionOwner != nil {
		s.Account = b.FunctionOwner(account, name)
	}
	return s
}

// Destination returns the subject of the queue, topic, bus or function with an ARN, or zero for any other text.
func (b *Builder) Destination(arn string) trouble.Subject {
	switch to := target.ParseDestination(arn); to.Kind {
	case target.Queue:
		return trouble.Subject{Type: trouble.QueueSubject, Account: to.Account, Name: to.Name}
	case target.Topic:
		return trouble.Subject{Type: trouble.TopicSubject, Account: to.Account, Name: to.Name}
	case target.Bus:
		return trouble.Subject{Type: trouble.BusSubject, Account: to.Account, Name: to.Name}
	case target.Function:
		return b.FunctionOf(to.Account, to.Name)
	}
	return trouble.Subject{}
}

// AddBox adds a resource that exists.
func (b *Builder) AddBox(box Box) { b.node(box.Subject).Box = box }

// AddArrow adds an arrow, unless it leads to the zero Subject. Parallel arrows become one, which is off only if all
// are, and has a problem if any has.
func (b *Builder) AddArrow(a Arrow) {
	if a.To == (trouble.Subject{}) {
		return
	}
	key := linkKey{b.node(a.From), b.node(a.To), a.DeadLetters}
	if l := b.links[key]; l != nil {
		l.Off, l.Problem = l.Off && a.Off, cmp.Or(l.Problem, a.Problem)
		return
	}
	l := &link{a, key.from, key.to}
	b.links[key] = l
	l.from.out, l.to.in = append(l.from.out, l), append(l.to.in, l)
}

// AddWatch joins a resource to an alarm on its metrics, if the resource turns out to be on the map.
func (b *Builder) AddWatch(resource, alarm trouble.Subject) {
	b.watches = append(b.watches, Arrow{From: resource, To: alarm, Inbound: true, Watch: true})
}

// Incomplete records that a service has left out some of an account's boxes or arrows, to bound its work.
func (b *Builder) Incomplete(account string) { b.graph.incomplete[account] = true }

func (b *Builder) node(s trouble.Subject) *node {
	n := b.graph.bySubject[s]
	if n == nil {
		n = &node{Box: Box{Subject: s, Missing: true}, index: len(b.graph.nodes)}
		if s.Type == FunctionSubject { // like an entry of the lambda setting, until it is created
			n.Owner = accountSubject(s.Account)
		}
		b.graph.bySubject[s], b.graph.nodes = n, append(b.graph.nodes, n)
	}
	return n
}

// Build returns the graph, after which the Builder must not be used. findings must come worst first. previous may be nil.
func (b *Builder) Build(now sqs.Time, findings iter.Seq[trouble.Finding], previous *Graph) *Graph {
	g := b.graph
	for _, a := range b.watches {
		if g.bySubject[a.From] != nil {
			b.AddArrow(a)
		}
	}
	for f := range findings {
		if n := g.bySubject[f.Subject]; n != nil && !slices.Contains(n.Findings, f.Kind) {
			n.Severity, n.Findings = cmp.Or(n.Severity, f.Severity), append(n.Findings, f.Kind)
		}
	}
	for _, n := range g.nodes {
		n.measureRate(now, previous)
		for _, l := range n.in {
			if n.Missing && !l.Off {
				l.Problem = Missing
			}
		}
	}
	for _, n := range g.nodes {
		n.rank = n.importance()
	}
	slices.SortFunc(g.nodes, byRank)
	for _, n := range g.nodes {
		slices.SortStableFunc(n.out, func(a, b *link) int { return byRank(a.to, b.to) })
		slices.SortStableFunc(n.in, func(a, b *link) int { return byRank(a.from, b.from) })
	}
	return g
}
