package admin

import (
	"cmp"
	"fmt"
	"net/http"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// Message group IDs are passed in request bodies, never in URL paths, because "." and ".." are valid IDs.

// defaultParkedPage is the default of ?limit= in GET /queues/{account}/{name}/parked.
const defaultParkedPage = 100

// ParkedPage is the response of GET /queues/{account}/{name}/parked.
type ParkedPage struct {
	Groups []ParkedGroup `json:"groups"`         // longest-parked group first
	Next   string        `json:"next,omitempty"` // ?after= value for the next page; empty on the last page
}

// ParkedGroup is a message group of a FIFO queue that is not delivered until it is unparked.
type ParkedGroup struct {
	Name         string `json:"name"`
	SinceMS      int64  `json:"since_ms"` // Unix time at which the group was parked
	Messages     int    `json:"messages"`
	HeadSequence uint64 `json:"head_sequence"` // sequence number of the group's first message
	HeadReceives int    `json:"head_receives"`
	HeadChanged  bool   `json:"head_changed"` // the message that was first at parking is gone, so unparking removes nothing
}

// Park is the body of POST /queues/{account}/{name}/park, and its response.
type Park struct {
	Group string `json:"group"`
}

// Unpark is the body of POST /queues/{account}/{name}/unpark. It has either Group or All.
type Unpark struct {
	Group string `json:"group,omitempty"`
	All   bool   `json:"all,omitempty"`
	Head  string `json:"head,omitempty"`  // what happens to each first message: retry (the default), dead-letter or delete
	After string `json:"after,omitempty"` // with All, the Next value of the previous response
}

// Unparked is the response to an Unpark. One request handles a bounded number of groups.
type Unparked struct {
	Unparked     int    `json:"unparked"`
	HeadsRemoved int    `json:"heads_removed"`  // first messages that were deleted or dead-lettered
	Skipped      int    `json:"skipped"`        // groups that stay parked because their first message is in flight
	Next         string `json:"next,omitempty"` // empty when all groups are done
}

var headActions = map[string]sqs.HeadAction{"retry": sqs.HeadRetry, "dead-letter": sqs.HeadDeadLetter, "delete": sqs.HeadDelete}

// parkedCursor is a pagination cursor over parked groups. When unparking all groups, upTo records when the operation
// began, so that groups parked later are skipped.
type parkedCursor struct {
	sqs.ParkedCursor
	upTo sqs.Time
}

const parkedCursorFormat = "%d.%d.%d"

func (c parkedCursor) String() string {
	return fmt.Sprintf(parkedCursorFormat, c.Since, c.HeadSequence, c.upTo)
}

func parseParkedCursor(text string) (c parkedCursor, err error) {
	if text == "" {
		return c, nil
	}
	if _, err := fmt.Sscanf(text, parkedCursorFormat, &c.Since, &c.HeadSequence, &c.upTo); err != nil || c.String() != text || min(c.Since, c.upTo) < 0 {
		return c, badCursor(text)
	}
	return c, nil
}

func (s *server) getParked(w http.ResponseWriter, r *http.Request) {
	limit, limitErr := parseLimit(r, defaultParkedPage, maxListed)
	after, afterErr := parseParkedCursor(r.FormValue("after"))
	if err := cmp.Or(limitErr, afterErr); err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	if _, ok := s.Node.Queue(pathKey(r)); !ok {
		s.refuse(w, http.StatusNotFound, noSuchQueue)
		return
	}
	var groups []sqs.ParkedGroup
	var more bool
	if viewer, ok := s.Node.(stateViewer); ok {
		viewer.View(func(v raftfsm.View) { groups, more = v.Queues().ParkedGroups(pathKey(r), after.ParkedCursor, limit) })
	}
	page := ParkedPage{Groups: each(groups, func(g sqs.ParkedGroup) ParkedGroup {
		return ParkedGroup{
			Name: g.Name, SinceMS: int64(g.Since), Messages: g.Messages,
			HeadSequence: g.HeadSequence, HeadReceives: g.HeadReceives, HeadChanged: g.HeadChanged,
		}
	})}
	if more {
		page.Next = parkedCursor{ParkedCursor: groups[len(groups)-1].Cursor()}.String()
	}
	s.respond(w, page)
}

func checkGroupID(id string) error {
	if !sqs.ValidID(id) {
		return refusef(http.StatusBadRequest, "invalid group %.200q: expected 1 to %d ASCII letters, digits and punctuation characters", id, sqs.MaxIDLength)
	}
	return nil
}

func (s *server) postPark(w http.ResponseWriter, r *http.Request) {
	park, err := decodeBody[Park](r)
	if err := cmp.Or(err, checkGroupID(park.Group)); err != nil {
		s.fail(w, err)
		return
	}
	key := pathKey(r)
	note(r, "group", park.Group)
	if _, index, ok := s.doOnce(w, r, sqs.ParkGroup{Queue: key, GroupID: park.Group}); ok {
		s.Logger.Info("message group parked", "account", key.Account, "queue", key.Name, "index", index)
		s.respond(w, park)
	}
}

func (s *server) postUnpark(w http.ResponseWriter, r *http.Request) {
	unpark, err := decodeBody[Unpark](r)
	if err != nil {
		s.fail(w, err)
		return
	}
	key := pathKey(r)
	unpark.Head = cmp.Or(unpark.Head, "retry")
	command, err := unpark.command(key)
	if err != nil {
		s.fail(w, err)
		return
	}
	note(r, "head", unpark.Head)
	if unpark.All {
		note(r, "all", true)
	} else {
		note(r, "group", unpark.Group)
	}
	result, index, ok := s.doOnce(w, r, command)
	if !ok {
		return
	}
	step, _ := result.(sqs.UnparkGroupsResult)
	done := Unparked{Unparked: step.Unparked, HeadsRemoved: step.HeadsRemoved, Skipped: step.Skipped}
	if step.More {
		done.Next = parkedCursor{step.After, step.ParkedUpTo}.String()
	}
	note(r, "unparked", done.Unparked)
	note(r, "heads_removed", done.HeadsRemoved)
	s.Logger.Info("message groups unparked",
		"account", key.Account, "queue", key.Name, "groups", done.Unparked,
		"head", unpark.Head, "heads_removed", done.HeadsRemoved, "index", index)
	s.respond(w, done)
}

func (u *Unpark) command(queue sqs.QueueKey) (sqs.Command, error) {
	head, known := headActions[u.Head]
	switch after, err := parseParkedCursor(u.After); {
	case !known:
		return nil, refusef(http.StatusBadRequest, "invalid head %.40q: expected retry, dead-letter or delete", u.Head)
	case u.All == (u.Group != ""):
		return nil, refusef(http.StatusBadRequest, "specify either group or all")
	case err != nil:
		return nil, refusef(http.StatusBadRequest, "%v", err)
	case u.All:
		return sqs.UnparkGroups{Queue: queue, Head: head, After: after.ParkedCursor, ParkedUpTo: after.upTo}, nil
	case u.After != "":
		return nil, refusef(http.StatusBadRequest, "after cannot be combined with group")
	}
	return sqs.UnparkGroup{Queue: queue, GroupID: u.Group, Head: head}, checkGroupID(u.Group)
}
