package report

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// Maximum numbers of lanes in a timeline.
const (
	maxFaultLanes  = 6
	maxNodeLanes   = 9
	maxClientLanes = 48
)

// drawCluster draws the faults and, for each node, its role and the outcomes of the requests to it.
func (h *record) drawCluster(c *chart) {
	h.drawFaults(c)
	calls := stripsBy(c, h.operations, func(o *history.Operation) string { return o.Node })
	for _, node := range first(h.nodes, maxNodeLanes) {
		c.lane("", 0)
		h.drawRoles(c, node)
		calls[node].draw(c, "requests to "+node)
	}
	calls[""].draw(c, "other requests")
	var stalls strip
	for _, s := range h.stalls {
		stalls.cover(c, s.Call-s.Wait, s.Call, stalled)
	}
	stalls.draw(c, "harness stalled")
}

// drawFaults draws each fault in the first lane that has space for its name. Faults that fit in no lane share a final,
// unlabeled lane.
func (h *record) drawFaults(c *chart) {
	type lane struct{ y, free int }
	var lanes []lane
	var others strip
	for _, f := range h.faults {
		if !c.shows(f.Call, f.Return) {
			continue
		}
		name := faultName(f)
		width := (len(name) + 1) * letterWidth
		x := max(min(c.x(f.Call), rightEdge-width), gutter)
		i := slices.IndexFunc(lanes, func(l lane) bool { return l.free <= x })
		if i < 0 && len(lanes) == maxFaultLanes {
			others.cover(c, f.Call, f.Return, faulted)
			continue
		}
		if i < 0 {
			i, lanes = len(lanes), append(lanes, lane{y: c.lane("faults", laneHeight)})
		}
		c.bar(lanes[i].y, f.Call, f.Return, "fault", describeFault(f))
		c.Labels = append(c.Labels, label{x + 3, lanes[i].y + laneHeight/2, "", name})
		lanes[i].free = max(x+width, c.x(f.Return))
	}
	others.draw(c, "more faults")
}

func (h *record) drawRoles(c *chart, node string) {
	if len(h.samples[node]) == 0 {
		return
	}
	type role struct{ class, text string }
	var cells [columns]role
	for i := range cells {
		if s := h.sampleAt(node, c.from+(c.to-c.from)/columns*time.Duration(i)); s != nil {
			cells[i] = role{roleClass(s.Role), describeRole(s)}
		}
	}
	y := c.lane("node "+node, laneHeight)
	stretches(&cells, func(r role, x, width int) {
		c.Boxes = append(c.Boxes, box{x, y, width, laneHeight, r.class, r.text})
		if len(r.text)*letterWidth <= width {
			c.Labels = append(c.Labels, label{x + 3, y + laneHeight/2, "", r.text})
		}
	})
}

func roleClass(role string) string {
	switch role {
	case "":
		return "silent"
	case history.Leader, "follower":
		return role
	}
	return "candidate"
}

// drawClients adds a lane for each client. If there are too many, clients with adjacent numbers share a lane.
func (h *record) drawClients(c *chart) {
	laneOf := map[int]int{}
	for _, o := range h.operations {
		if o.Kind.ByClient() {
			laneOf[o.Process] = 0
		}
	}
	clients := slices.Sorted(maps.Keys(laneOf))
	lanes := slices.Collect(slices.Chunk(clients, len(clients)/maxClientLanes+1))
	for i, sharing := range lanes {
		for _, client := range sharing {
			laneOf[client] = i
		}
	}
	calls := stripsBy(c, h.operations, func(o *history.Operation) int { return laneOf[o.Process] })
	for i, sharing := range lanes {
		name := fmt.Sprint("client ", sharing[0])
		if len(sharing) > 1 {
			name = fmt.Sprintf("clients %d–%d", sharing[0], sharing[len(sharing)-1])
		}
		calls[i].draw(c, name)
	}
}

// shade is the state that one column of a strip shows. When states overlap, the greater value wins.
type shade int

const (
	responded shade = iota + 1
	unserved
	noResponse
	faulted
	stalled
)

var shadeClasses = [...]string{responded: "answered", unserved: "unserved", noResponse: "unanswered", faulted: "fault", stalled: "stalled"}

// shadeOf classifies o's outcome. A 4xx counts as a normal response, since workloads provoke errors on purpose.
func shadeOf(o *history.Operation) shade {
	switch {
	case o.Outcome == history.Info:
		return noResponse
	case o.Outcome == history.Fail && (o.Status == 0 || o.Status >= http.StatusInternalServerError):
		return unserved
	}
	return responded
}

// strip is a thin lane without text.
type strip [columns]shade

// stripsBy groups the client operations by key and returns a strip for each group.
func stripsBy[K comparable](c *chart, operations []*history.Operation, key func(*history.Operation) K) map[K]*strip {
	strips := map[K]*strip{}
	for _, o := range operations {
		if !o.Kind.ByClient() {
			continue
		}
		k := key(o)
		if strips[k] == nil {
			strips[k] = new(strip)
		}
		strips[k].cover(c, lastHeard(o), lastHeard(o), shadeOf(o))
	}
	return strips
}

func (s *strip) cover(c *chart, from, to time.Duration, with shade) {
	if !c.shows(from, to) {
		return
	}
	for i := c.column(from); i <= c.column(to); i++ {
		s[i] = max(s[i], with)
	}
}

// draw adds the strip to a chart, unless it is nil or empty.
func (s *strip) draw(c *chart, name string) {
	if s == nil || *s == (strip{}) {
		return
	}
	const height = 10
	y := c.lane(name, height)
	var outlines [len(shadeClasses)][]byte
	stretches((*[columns]shade)(s), func(cell shade, x, width int) {
		outlines[cell] = fmt.Appendf(outlines[cell], "M%d %dh%dv%dH%dz", x, y, width, height, x)
	})
	for i, outline := range outlines {
		if outline != nil {
			c.Paths = append(c.Paths, path{shadeClasses[i], string(outline)})
		}
	}
}
