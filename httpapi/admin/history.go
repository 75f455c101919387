package admin

import (
	"cmp"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/httpapi/history"
	"holdfast.internal/sns"
)

// History is the response to GET …/history: the recent metrics that this node has recorded for a queue or topic.
type History struct {
	TimesMS []int64               `json:"times_ms"` // since the Unix epoch, oldest first
	Metrics map[string][]*float64 `json:"metrics"`  // one value per element of TimesMS; null if unknown
	Marks   []Mark                `json:"marks"`
	Partial bool                  `json:"partial"` // earlier points are missing because busier queues or topics were recorded instead
}

// Mark is an operation on a queue, shown on its history timeline.
type Mark struct {
	AtMS int64  `json:"at_ms"`
	Kind string `json:"kind"` // "purge" (only the latest) or "move" (start of a message move task)
}

func (s *server) getQueueHistory(w http.ResponseWriter, r *http.Request) {
	record, ok := s.History.Queue(pathKey(r))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	queue, _ := s.Node.Queue(pathKey(r))
	var marks []Mark
	if queue.PurgedAt != 0 {
		marks = append(marks, Mark{int64(queue.PurgedAt), "purge"})
	}
	for _, task := range queue.Tasks {
		marks = append(marks, Mark{int64(task.StartedAt), "move"})
	}
	slices.SortFunc(marks, func(a, b Mark) int { return cmp.Compare(a.AtMS, b.AtMS) })
	s.respondWithHistory(w, r, record, marks)
}

func (s *server) getTopicHistory(w http.ResponseWriter, r *http.Request) {
	record, ok := s.History.Topic(sns.TopicKey(pathKey(r)))
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuchTopic)
		return
	}
	s.respondWithHistory(w, r, record, nil)
}

// respondWithHistory responds with the part of a history record selected by ?metric=, ?from= and ?to=.
func (s *server) respondWithHistory(w http.ResponseWriter, r *http.Request, record history.Record, marks []Mark) {
	from, badFrom := parseMoment(r, "from", int64(s.Node.Now().Add(-history.Span)))
	to, badTo := parseMoment(r, "to", math.MaxInt64)
	if err := cmp.Or(badFrom, badTo); err != nil {
		s.fail(w, err)
		return
	}
	outside := func(ms int64) bool { return ms < from || ms > to }
	record.Points = slices.DeleteFunc(record.Points, func(p history.Point) bool { return outside(int64(p.At)) })
	response := newHistory(record)
	response.Marks = append(response.Marks, slices.DeleteFunc(marks, func(m Mark) bool { return outside(m.AtMS) })...)
	if name := r.FormValue("metric"); name != "" {
		values, known := response.Metrics[name]
		if !known {
			s.fail(w, refusef(http.StatusBadRequest, "invalid metric %q: expected one of %s", name, strings.Join(slices.Sorted(maps.Keys(response.Metrics)), ", ")))
			return
		}
		response.Metrics = map[string][]*float64{name: values}
	}
	s.respond(w, response)
}

func newHistory(record history.Record) History {
	h := History{
		TimesMS: each(record.Points, func(p history.Point) int64 { return int64(p.At) }),
		Metrics: map[string][]*float64{}, Marks: []Mark{}, Partial: record.Partial,
	}
	for i, name := range record.Metrics {
		if name == "" {
			continue
		}
		h.Metrics[name] = each(record.Points, func(p history.Point) *float64 {
			if math.IsNaN(p.Values[i]) {
				return nil
			}
			return new(math.Round(p.Values[i]*1000) / 1000)
		})
	}
	return h
}

func parseMoment(r *http.Request, name string, otherwise int64) (ms int64, err error) {
	text := r.FormValue(name)
	if text == "" {
		return otherwise, nil
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t.UnixMilli(), nil
	}
	if ms, err = strconv.ParseInt(text, 10, 64); err != nil {
		return 0, refusef(http.StatusBadRequest, "invalid %s %q: expected milliseconds since the Unix epoch, or a time such as 2026-01-31T14:00:00Z", name, text)
	}
	return ms, nil
}

// getTotalHistory responds with the summed history of the queues in ?account=, or of all queues that the caller sees.
func (s *server) getTotalHistory(w http.ResponseWriter, r *http.Request) {
	account := r.FormValue("account")
	if user := callerOf(r).user; user != nil {
		account = user.Account
	}
	s.respondWithHistory(w, r, s.History.Total(account), nil)
}
