package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/gzipped"
)

// view describes a page to render.
type view struct {
	Template string // file name in templates/
	Data     any    // data passed to the template
	Status   int    // HTTP status; 0 means 200

	Title    string
	Section  string  // active navigation item; see layout.html
	Crumbs   []crumb // breadcrumb links to the parent pages
	SearchIn string  // ACCOUNT/NAME of the queue that a search for a message ID tries first

	Flow *flowView // the map on the page, if any; polls include its figures

	Every time.Duration // interval at which the browser polls Live; 0 disables polling
	Live  func() live
}

type crumb struct{ Text, Path string }

// live holds the values of a page that the browser refreshes by polling while the page is open.
type live struct {
	Cells map[string]string `json:"cells"` // text of each element, keyed by its data-live attribute
	Rows  []string          `json:"rows"`  // data-row keys of the rows that the page would have now; nil if not tracked
}

// add appends a row and sets its cells, whose keys are prefixed with the row's key.
func (l *live) add(row string, cells map[string]string) {
	l.Rows = append(l.Rows, row)
	l.set(row, cells)
}

// addKeyed is like add for cells whose keys are already complete.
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

// liveCell is the data for the template "live". Rendering cells from the same map that polls return keeps the initial
// page and its updates consistent.
type liveCell struct{ Key, Text string }

func cellOf(cells map[string]string, keyParts ...string) liveCell {
	key := strings.Join(keyParts, " ")
	return liveCell{key, cells[key]}
}

// poll is the JSON response to a poll from the page's script.
type poll struct {
	live
	AtMS     int64  `json:"at_ms"`
	NotReady string `json:"not_ready"`
}

// layout is the data for the header and footer templates that surround every page.
type layout struct {
	view
	Session     *admin.Session // nil for an unauthenticated caller, for whom the fields below stay empty too
	Node        string
	ReadOnly    bool
	SeesCluster bool
	NotReady    string
	Banner      banner
}

func (v *request) render(page view) error {
	status := cmp.Or(page.Status, http.StatusOK)
	if v.polled() && page.Live != nil {
		values := page.Live()
		if page.Flow != nil {
			maps.Copy(page.Flow.cells, values.Cells)
			values.Cells = page.Flow.cells
		}
		return v.sendJSON(status, poll{values, v.session.NowMS, v.notReady()})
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
		SeesCluster: v.seesCluster(), NotReady: v.notReady(), Banner: v.banner,
	}
}

func (v *request) seesCluster() bool { return v.may(http.MethodGet, "/status") == nil }

func (v *request) notReady() string { return strings.Join(v.session.NotReady, "; ") }

func (v *request) hasNoLeader() bool { return slices.Contains(v.session.NotReady, "no leader") }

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
	if err := gzipped.Write(v.w, v.httpRequest, status, body); err != nil {
		v.server.Logger.Debug("browser disconnected", "err", err)
	}
}
