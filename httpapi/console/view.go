package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/gzipped"
)

// view is a page that is ready to be shown.
type view struct {
	Template string // a file of templates/
	Data     any    // its dot
	Status   int    // 0 is 200

	Title    string
	Section  string  // of the navigation: overview, queues, topics, buses, schedules, alarms or cluster
	Crumbs   []crumb // the pages above this one
	SearchIn string  // ACCOUNT/NAME of the queue in which a MessageId is looked for first

	Every time.Duration // between two polls of Live; 0: none
	Live  func() live
}

type crumb struct{ Text, Path string }

// live is what changes on a page while it is open.
type live struct {
	Cells map[string]string `json:"cells"` // texts, by data-live
	Rows  []string          `json:"rows"`  // each data-row that the page would have now; nil: not watched
}

// add lists a row, and sets its cells.
func (l *live) add(row string, cells map[string]string) {
	l.Rows = append(l.Rows, row)
	l.set(row, cells)
}

// addKeyed is add for cells that have their whole keys.
func (l *live) addKeyed(row string, cells []liveCell) {
	l.Rows = append(l.Rows, row)
	for _, cell := range cells {
		l.Cells[cell.Key] = cell.Text
	}
}

func (l *live) set(row string, cells map[string]string) {
	for name, text := range cells {
		l.Cells[row+" "+name] = text
	}
}

// liveCell is the dot of the partial "live". A page that takes its values from the
// same map as its polls cannot differ from them.
type liveCell struct{ Key, Text string }

func cellOf(cells map[string]string, keyParts ...string) liveCell {
	key := strings.Join(keyParts, " ")
	return liveCell{key, cells[key]}
}

// poll is the answer to the script.
type poll struct {
	live
	AtMS     int64  `json:"at_ms"`
	NotReady string `json:"not_ready"`
}

// layout is the dot of what surrounds each page.
type layout struct {
	view
	Session     *admin.Session // nil for a stranger, who is told nothing of the rest
	Node        string
	ReadOnly    bool
	SeesCluster bool
	NotReady    string
}

func (v *request) render(page view) error {
	status := cmp.Or(page.Status, http.StatusOK)
	if v.polled() && page.Live != nil {
		return v.sendJSON(status, poll{page.Live(), v.session.NowMS, v.notReady()})
	}
	around := v.layout(page)
	set := templatesAt(v.depth())
	var html pageBuffer
	err := cmp.Or(
		set.ExecuteTemplate(&html, "top", around),
		set.ExecuteTemplate(&html, page.Template, page.Data),
		set.ExecuteTemplate(&html, "bottom", around),
	)
	if err != nil {
		return fmt.Errorf("render page: %w", err)
	}
	v.send(status, "text/html; charset=utf-8", html)
	return nil
}

func (v *request) layout(page view) layout {
	if v.session == nil {
		return layout{view: page}
	}
	return layout{
		view: page, Session: v.session, Node: v.server.Node, ReadOnly: v.server.Mode != Full,
		SeesCluster: v.seesCluster(), NotReady: v.notReady(),
	}
}

func (v *request) seesCluster() bool { return v.may(http.MethodGet, "/status") == nil }

func (v *request) notReady() string { return strings.Join(v.session.NotReady, "; ") }

func (v *request) sendJSON(status int, value any) error {
	body, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode response: %w", err)
	}
	v.send(status, "application/json", body)
	return nil
}

func (v *request) send(status int, contentType string, body []byte) {
	v.w.Header().Set("Content-Type", contentType)
	if err := gzipped.Write(v.w, v.request, status, body); err != nil {
		v.server.Logger.Debug("browser disconnected", "err", err)
	}
}
