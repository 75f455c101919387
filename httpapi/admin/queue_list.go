package admin

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// ListedQueue is an element of GET /queues?limit=.
type ListedQueue struct {
	Queue
	Trouble          trouble.Severity `json:"trouble,omitempty"` // severity of the queue's worst problem, ignoring mere advice
	HoldsDeadLetters bool             `json:"holds_dead_letters"`
	DeadLetters      int              `json:"dead_letters"` // number of messages in this queue's dead-letter queue
}

// queueSorts maps each ?sort= value to its sort key. Ties are broken by account and name.
var queueSorts = map[string]func(q *trouble.Standing) float64{
	"name":         func(*trouble.Standing) float64 { return 0 },
	"visible":      func(q *trouble.Standing) float64 { return float64(q.Visible) },
	"in_flight":    func(q *trouble.Standing) float64 { return float64(q.InFlight) },
	"delayed":      func(q *trouble.Standing) float64 { return float64(q.Delayed) },
	"dead_letters": func(q *trouble.Standing) float64 { return float64(q.DeadLetters) },
	"sent":         func(q *trouble.Standing) float64 { return perSecond(q.Activity.Rates.Sent, q.Activity.Rates.Over) },
	"received":     func(q *trouble.Standing) float64 { return perSecond(q.Activity.Rates.Received, q.Activity.Rates.Over) },
	"oldest":       seniority,
}

// seniority is a sort key that orders queues by the age of their oldest message, including poison messages. Unlike the
// age, it does not change as time passes, so a pagination cursor stays valid.
func seniority(q *trouble.Standing) float64 {
	const never = 1 << 53
	return -float64(cmp.Or(q.EarliestSentAt(), never))
}

// queueFilters maps each ?only= value to its predicate.
var queueFilters = map[string]func(q *trouble.Standing) bool{
	"":        func(*trouble.Standing) bool { return true },
	"busy":    isBusy,
	"dead":    func(q *trouble.Standing) bool { return q.HoldsDeadLetters },
	"trouble": func(q *trouble.Standing) bool { return q.Worst != "" },
}

// isBusy reports whether a queue holds messages or has had recent traffic.
func isBusy(q *trouble.Standing) bool {
	rates := &q.Activity.Rates
	return q.Visible+q.InFlight+q.Delayed > 0 || rates.Sent+rates.Received+rates.Deleted > 0
}

// queuePlace is a queue's position in a sort order. Its string form is the pagination cursor.
type queuePlace struct {
	value float64
	key   *sqs.QueueKey
}

func (p queuePlace) String() string {
	return strconv.FormatFloat(p.value, 'f', -1, 64) + "/" + keyText(*p.key)
}

func parseQueuePlace(text string) (*queuePlace, error) {
	parts := strings.Split(text, "/")
	value, err := strconv.ParseFloat(parts[0], 64)
	if err != nil || len(parts) != 3 {
		return nil, badCursor(text)
	}
	return &queuePlace{value, &sqs.QueueKey{Account: parts[1], Name: parts[2]}}, nil
}

// queueQuery holds the parsed query parameters of a request for a page of queues.
type queueQuery struct {
	wants      func(q *trouble.Standing) bool
	sort       string
	descending bool
	after      *queuePlace
	limit      int
}

func (s *server) parseQueueQuery(r *http.Request) (q queueQuery, err error) {
	if q.limit, err = parseLimit(r, maxListed, maxListed); err != nil {
		return q, err
	}
	if q.sort = cmp.Or(r.FormValue("sort"), "name"); queueSorts[q.sort] == nil {
		return q, fmt.Errorf("invalid sort %q: expected one of %s", q.sort, strings.Join(slices.Sorted(maps.Keys(queueSorts)), ", "))
	}
	order := cmp.Or(r.FormValue("order"), "asc")
	if q.descending = order == "desc"; !q.descending && order != "asc" {
		return q, fmt.Errorf("invalid order %q: expected asc or desc", order)
	}
	only := queueFilters[r.FormValue("only")]
	if only == nil {
		return q, fmt.Errorf("invalid only=%q: expected busy, dead or trouble", r.FormValue("only"))
	}
	listed := s.listFilter(r, trouble.QueueSubject)
	q.wants = func(one *trouble.Standing) bool { return only(one) && listed(one.Queue.Account, one.Queue.Name) }
	if text := r.FormValue("after"); text != "" {
		q.after, err = parseQueuePlace(text)
	}
	return q, err
}

func (q *queueQuery) compare(a, b queuePlace) int {
	if q.descending && (a.value != b.value || q.sort == "name") {
		a, b = b, a
	}
	if a.value != b.value {
		return cmp.Compare(a.value, b.value)
	}
	return cmp.Or(strings.Compare(a.key.Account, b.key.Account), strings.Compare(a.key.Name, b.key.Name))
}

// page selects the first queues after the cursor without sorting the rest. Because all is sorted by key, a queue that
// ties with the last selected queue must follow it, so their names need not be compared.
func (q *queueQuery) page(all []trouble.Standing) (page []*trouble.Standing, total int, next string) {
	value, inOrder := queueSorts[q.sort], slices.All(all)
	if q.sort == "name" && q.descending {
		inOrder = slices.Backward(all)
	}
	placeOf := func(s *trouble.Standing) queuePlace { return queuePlace{value(s), &s.Queue} }
	compare := func(s *trouble.Standing, p queuePlace) int { return q.compare(placeOf(s), p) }
	for i := range inOrder {
		if !q.wants(&all[i]) {
			continue
		}
		total++
		place := placeOf(&all[i])
		behindPage := len(page) > q.limit && (value(page[q.limit]) == place.value || compare(page[q.limit], place) < 0)
		if behindPage || q.after != nil && q.compare(place, *q.after) <= 0 {
			continue
		}
		at, _ := slices.BinarySearchFunc(page, place, compare)
		page = slices.Insert(page, at, &all[i])
		page = page[:min(len(page), q.limit+1)] // keep one extra queue to detect a next page
	}
	if len(page) > q.limit {
		return page[:q.limit], total, placeOf(page[q.limit-1]).String()
	}
	return page, total, ""
}

// getQueuePage responds with a page of queues. It uses the cached result of examine, which all clients share.
func (s *server) getQueuePage(w http.ResponseWriter, r *http.Request) {
	query, err := s.parseQueueQuery(r)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	all, at := s.examine(r.FormValue("fresh") == "true").Standings()
	page, total, next := query.page(all)
	setPageHeaders(w, total, next)
	metrics := s.Node.Metrics()
	s.respond(w, each(page, func(q *trouble.Standing) ListedQueue {
		listed := ListedQueue{newQueue(newReading(*q.QueueCensus, &metrics, at)), q.Worst, q.HoldsDeadLetters, q.DeadLetters}
		if q.DeadLetters > 0 && !s.Lists(r, queueTarget(q.DeadLetterTarget)) {
			listed.DeadLetters = 0
		}
		return listed
	}))
}
