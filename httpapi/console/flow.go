package console

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// The number of boxes on the map's own page, and on the page of a resource.
const (
	mapBoxes          = 40
	neighborhoodBoxes = 12
)

// mapFindings is how many findings about boxes fit above the map.
const mapFindings = 3

// flowView is the data for the template "flow". The browser arranges its boxes (static/flow.js).
type flowView struct {
	Groups      [][]flowBox // boxes that are connected to each other; groups with problems come first
	Unconnected []flowBox
	Current     *flowBox // the box whose surroundings are shown, if any
	Omitted     int      // boxes that match the query but are not shown
	Incomplete  bool     // see flow.Map
	Dashed      bool     // some arrows carry dead letters
	Watched     bool     // some boxes are joined to their alarms
	Path        string
	Key         string // changes when the picture does, but not with its figures
	cells       map[string]string
}

type flowBox struct {
	flow.Box
	ID, Label, Path, MorePath string
	Current, Foreign          bool // the box is the subject of the page; it belongs to another account than the user
	Figures                   []liveCell
	Arrows                    []flowArrow
}

type flowArrow struct {
	flow.Arrow
	ToID, ToLabel string
}

// mapPath returns the path of the map of a resource's surroundings.
func mapPath(s trouble.Subject) string { return "/map" + subjectQuery(s).With() }

func subjectQuery(s trouble.Subject) viewQuery {
	return viewQuery{"type": string(s.Type), "account": s.Account, "name": s.Name}
}

func mapPage(v *request) error {
	page := struct {
		Query      viewQuery
		Flow       *flowView
		Trouble    []findingRow
		More       int // findings about the boxes that Trouble omits
		Unexamined error
	}{Query: v.viewQuery("account", "match", "only", "type")}
	page.Query["name"] = v.httpRequest.FormValue("name") // the name of an alarm can end in a space
	if match := page.Query["match"]; strings.HasPrefix(match, "arn:") || strings.Contains(match, "://") {
		page.Query["match"] = match[strings.LastIndexAny(match, ":/")+1:]
	}
	var err error
	if page.Flow, err = v.loadFlow(page.Query, mapBoxes); err != nil {
		return err
	}
	nodes, nodesErr := v.criticalNodeFindings()
	for _, f := range nodes {
		page.Flow.Key += " " + f.Subject.Name + "/" + f.Kind // so that an open page follows them
	}
	if !v.polled() {
		shown := append(slices.Concat(page.Flow.Groups...), page.Flow.Unconnected...)
		page.Trouble, _, page.Unexamined = v.targetFindings(viewQuery{"only": "trouble"}, func(s trouble.Subject) bool {
			return slices.ContainsFunc(shown, func(b flowBox) bool { return b.Subject == s })
		})
		page.More = max(0, len(page.Trouble)-mapFindings)
		page.Trouble = append(v.findingRows(nodes), page.Trouble[:len(page.Trouble)-page.More]...)
		page.Unexamined = cmp.Or(page.Unexamined, nodesErr)
	}
	return v.render(view{
		Template: "map.html", Title: "Map", Section: "map", Data: page, Flow: page.Flow,
		Every: 5 * time.Second, Live: func() live { return live{Rows: []string{page.Flow.Key}} },
	})
}

// criticalNodeFindings returns the problems that can stop every path although no box has a finding.
func (v *request) criticalNodeFindings() ([]trouble.Finding, error) {
	if !v.seesCluster() {
		return nil, nil
	}
	var c admin.Cluster
	err := v.get("/cluster", &c)
	return slices.DeleteFunc(c.Findings, func(f trouble.Finding) bool { return f.Severity != trouble.Critical }), err
}

// neighborhood returns the map for a resource's page, or nil if the user may not see it.
func (v *request) neighborhood(s trouble.Subject) (*flowView, error) {
	if v.may(http.MethodGet, "/flow"+subjectQuery(s).With()) != nil {
		return nil, nil //nolint:nilnil // the page has no map then
	}
	return v.loadFlow(subjectQuery(s), neighborhoodBoxes)
}

func (v *request) loadFlow(query viewQuery, limit int) (*flowView, error) {
	var m flow.Map
	if err := v.get("/flow"+query.With("limit", limit, "fresh", v.needsFresh()), &m); err != nil {
		return nil, err
	}
	around := trouble.Subject{Type: trouble.SubjectType(query["type"]), Account: query["account"], Name: query["name"]}
	f := &flowView{Omitted: m.Omitted, Incomplete: m.Incomplete, Watched: len(m.Watches) > 0, Path: mapPath(around), cells: map[string]string{}}
	boxes := map[trouble.Subject]*flowBox{}
	for _, b := range m.Boxes {
		box := f.newBox(b)
		box.Current, box.Foreign = b.Subject == around, b.Account != v.session.Caller.Account
		if boxes[b.Subject] = box; box.Current {
			f.Current = box
		}
	}
	for i, a := range slices.Concat(m.Arrows, m.Watches) {
		a.Watch = i >= len(m.Arrows)
		from, to := boxes[a.From], boxes[a.To]
		from.Arrows = append(from.Arrows, flowArrow{a, to.ID, string(to.Type) + " " + to.Label})
		f.Dashed = f.Dashed || a.DeadLetters
	}
	picture := sha256.New()
	for _, subjects := range m.Groups() {
		var group []flowBox
		for _, s := range subjects {
			box := boxes[s]
			group = append(group, *box)
			_, _ = fmt.Fprint(picture, box.ID, box.Label, box.Note, box.Roles, box.Missing, box.Findings, box.More, len(box.Figures), box.Arrows)
		}
		if len(group) == 1 && group[0].Arrows == nil {
			f.Unconnected = append(f.Unconnected, group[0])
		} else {
			f.Groups = append(f.Groups, group)
		}
	}
	f.Key = fmt.Sprintf("%.6x", picture.Sum(nil))
	return f, nil
}

// creatable has the sections whose creation form the box of a missing resource leads to.
var creatable = map[trouble.SubjectType]string{trouble.QueueSubject: "queues", trouble.TopicSubject: "topics", trouble.BusSubject: "buses"}

func (f *flowView) newBox(b flow.Box) *flowBox {
	box := &flowBox{
		Box: b, ID: fmt.Sprintf("box-%.6x", sha256.Sum256([]byte(b.String()))), Label: bodies.Field(cmp.Or(b.Title, b.Name)),
		Path: subjectPath(b.Subject), MorePath: mapPath(b.Subject),
	}
	switch section := creatable[b.Type]; {
	case b.Missing && section != "":
		box.Path = pathOf(section, "create") + viewQuery{"account": b.Account, "name": b.Name}.With()
	case b.Owner.Type != "" && b.Owner.Type != trouble.AccountSubject:
		box.Path = subjectPath(b.Owner)
	}
	add := func(name, text string) {
		key := box.ID + " " + name
		box.Figures, f.cells[key] = append(box.Figures, liveCell{key, text}), text
	}
	for _, d := range b.Depths {
		add(d.Name, number(d.Messages)+" "+d.Name)
	}
	if t := b.Traffic; t.PerSecond != nil {
		add(t.Name, rate(*t.PerSecond)+" "+t.Name+"/s")
	} else if t.Total == 1 {
		add(t.Name, "1 "+strings.TrimSuffix(t.Name, "s"))
	} else if t.Name != "" {
		add(t.Name, number(t.Total)+" "+t.Name)
	}
	return box
}

// Tone returns the CSS class of a box's border.
func (b flowBox) Tone() trouble.Severity {
	if b.Missing {
		return trouble.Critical
	}
	return b.Severity
}
