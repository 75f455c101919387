package flow

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/trouble"
)

// maxBranches is how many arrows into and out of one box a map follows, if it cannot show all boxes.
const maxBranches = 6

// Query selects a part of a Graph.
type Query struct {
	// Around, if set, selects this resource with what sends to it and what it sends to. The filters do not apply.
	Around trouble.Subject
	// The filters select the boxes from which a map starts. It adds what sends to them and what they send to.
	Account, Match string
	OnlyProblems   bool

	Limit int // maximum number of boxes

	// Lists reports whether the caller may know of a resource, and Reads whether it may see its figures and arrows.
	Lists, Reads func(trouble.Subject) bool
}

// selection is the state of one Select.
type selection struct {
	Query
	lists, reads []permission // by node.index
	shown        map[*node]bool
	order        []*node // the keys of shown
}

type permission uint8

const (
	undecided permission = iota
	allowed
	forbidden
)

// Select returns the boxes that a query asks for or, if there are too many, the most important ones.
func (g *Graph) Select(q Query) Map {
	q.Match = strings.ToLower(q.Match)
	s := &selection{Query: q, lists: make([]permission, len(g.nodes)), reads: make([]permission, len(g.nodes)), shown: map[*node]bool{}}
	m := Map{Boxes: []Box{}, Arrows: []Arrow{}}
	if q.Around == (trouble.Subject{}) {
		starts := slices.DeleteFunc(slices.Clone(g.nodes), func(n *node) bool { return !s.matches(n) })
		s.addAll(starts)
		m.Omitted = len(slices.DeleteFunc(starts, func(n *node) bool { return s.shown[n] }))
	} else if n := g.bySubject[q.Around]; n != nil && s.sees(n) {
		s.addPaths(n, maxBranches)
		s.addPaths(n, q.Limit)
	}
	for _, n := range s.inFlowOrder() {
		m.Boxes = append(m.Boxes, s.box(n))
		for _, a := range s.arrowsFrom(n) {
			if a.Watch {
				m.Watches = append(m.Watches, a)
			} else {
				m.Arrows = append(m.Arrows, a)
			}
		}
	}
	for account := range g.incomplete {
		if q.Account == "" || q.Account == account {
			m.Incomplete = m.Incomplete || q.Lists(accountSubject(account))
		}
	}
	return m
}

func (s *selection) decide(known []permission, allows func(trouble.Subject) bool, n *node) bool {
	if known[n.index] == undecided {
		known[n.index] = forbidden
		if allows(n.guard()) {
			known[n.index] = allowed
		}
	}
	return known[n.index] == allowed
}

func (s *selection) mayRead(n *node) bool { return s.decide(s.reads, s.Reads, n) }

// sees reports whether the caller may know of a box. One that has an owner is a detail of that owner.
func (s *selection) sees(n *node) bool {
	return s.decide(s.lists, s.Lists, n) && (n.Owner == trouble.Subject{} || s.mayRead(n))
}

func (s *selection) follows(l *link) bool {
	declaring := l.from
	if l.Inbound {
		declaring = l.to
	}
	return s.sees(l.from) && s.sees(l.to) && s.mayRead(declaring)
}

// matches reports whether a map may start at a node. A missing resource appears only at the end of an arrow.
func (s *selection) matches(n *node) bool {
	if n.Missing || s.Account != "" && n.Account != s.Account || s.Match != "" && !strings.Contains(strings.ToLower(n.Name), s.Match) || !s.sees(n) {
		return false
	}
	return !s.OnlyProblems || n.Severity != "" && s.mayRead(n) || slices.ContainsFunc(n.out, func(l *link) bool { return l.Problem != "" && s.follows(l) })
}

// addAll adds the paths through the starts. If not all fit, it keeps one large fan-out from filling the map.
func (s *selection) addAll(starts []*node) {
	if len(starts) <= s.Limit {
		for _, n := range starts {
			s.add(n)
		}
	}
	crowded := map[*node]bool{}
	for _, n := range starts {
		if len(s.order) == s.Limit {
			return
		}
		if s.shown[n] || !s.joinsCrowd(n, crowded) {
			s.addPaths(n, maxBranches)
		}
	}
}

// joinsCrowd reports whether a node is a neighbor of a box that already has maxBranches neighbors on the map. crowded
// caches those boxes.
func (s *selection) joinsCrowd(n *node, crowded map[*node]bool) bool {
	isFull := func(neighbor *node, siblings []*link) bool {
		if s.shown[neighbor] && !crowded[neighbor] && len(siblings) > maxBranches {
			count := 0
			for _, l := range siblings {
				if s.shown[l.other(neighbor)] {
					count++
				}
			}
			crowded[neighbor] = count >= maxBranches
		}
		return crowded[neighbor]
	}
	return slices.ContainsFunc(n.in, func(l *link) bool { return isFull(l.from, l.from.out) }) ||
		slices.ContainsFunc(n.out, func(l *link) bool { return isFull(l.to, l.to.in) })
}

func (s *selection) add(n *node) bool {
	if !s.shown[n] && len(s.order) < s.Limit {
		s.shown[n], s.order = true, append(s.order, n)
	}
	return s.shown[n]
}

// addPaths adds a node, what sends to it and what it sends to, nearest first. It follows up to branches arrows of each
// box, those to the most important boxes first. A path ends after a watch, because no messages cross it.
func (s *selection) addPaths(start *node, branches int) {
	type step struct {
		*node
		upstream bool
	}
	s.add(start)
	steps := []step{{start, true}, {start, false}}
	visited := map[step]bool{steps[0]: true, steps[1]: true}
	for ; len(steps) > 0; steps = steps[1:] {
		at, links, left := steps[0], steps[0].out, branches
		if at.upstream {
			links = at.in
		}
		for _, l := range links {
			next := step{l.other(at.node), at.upstream}
			if visited[next] || !s.follows(l) {
				continue
			}
			if left--; left < 0 || !s.add(next.node) {
				break
			}
			if !l.Watch {
				visited[next], steps = true, append(steps, next)
			}
		}
	}
}

// inFlowOrder returns the shown nodes so that each follows those that send to it. The order does not depend on their
// figures, so that a picture stays the same while they change.
func (s *selection) inFlowOrder() (ordered []*node) {
	slices.SortFunc(s.order, func(a, b *node) int { return compareSubjects(b.Subject, a.Subject) })
	visited := map[*node]bool{}
	var visit func(*node)
	visit = func(n *node) {
		if visited[n] {
			return
		}
		visited[n] = true
		for _, l := range slices.Backward(s.linksFrom(n)) {
			visit(l.to)
		}
		ordered = append(ordered, n)
	}
	for _, n := range s.order {
		if !slices.ContainsFunc(n.in, func(l *link) bool { return s.shown[l.from] && s.follows(l) }) {
			visit(n)
		}
	}
	for _, n := range s.order { // cycles
		visit(n)
	}
	slices.Reverse(ordered)
	return ordered
}

func compareSubjects(a, b trouble.Subject) int {
	return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
}

// linksFrom returns the links from n that the map shows, sorted by destination.
func (s *selection) linksFrom(n *node) (links []*link) {
	for _, l := range n.out {
		if s.shown[l.to] && s.follows(l) {
			links = append(links, l)
		}
	}
	slices.SortStableFunc(links, func(a, b *link) int { return compareSubjects(a.To, b.To) })
	return links
}

func (s *selection) arrowsFrom(n *node) (arrows []Arrow) {
	for _, l := range s.linksFrom(n) {
		a := l.Arrow
		if a.Problem == Missing && !s.mayRead(l.to) {
			a.Problem = ""
		}
		arrows = append(arrows, a)
	}
	return arrows
}

func (s *selection) box(n *node) Box {
	box := n.Box
	if !s.mayRead(n) {
		box = Box{Subject: n.Subject, Withheld: true}
	}
	omitted := map[*node]bool{}
	for _, l := range slices.Concat(n.in, n.out) {
		if neighbor := l.other(n); !s.shown[neighbor] && s.follows(l) {
			omitted[neighbor] = true
		}
	}
	box.More = len(omitted)
	return box
}
