package admin

import (
	"net/http"
	"strconv"

	"holdfast.internal/sqs"
)

// maxPauseSeconds is the maximum duration of a timed pause.
const maxPauseSeconds = 365 * 24 * 60 * 60

// Pause is the body of POST /queues/{account}/{name}/pause.
type Pause struct {
	Seconds *int64 `json:"seconds,omitempty"` // nil pauses the queue until it is resumed
}

// PauseState reports whether a queue is paused. It is the response to a pause or resume, and part of a Queue.
type PauseState struct {
	Paused        bool  `json:"paused"`
	PausedUntilMS int64 `json:"paused_until_ms,omitempty"` // since the Unix epoch; 0 if the pause has no end
}

func newPauseState(until sqs.Time) PauseState {
	if until == sqs.PausedForever {
		return PauseState{Paused: true}
	}
	return PauseState{Paused: until != 0, PausedUntilMS: int64(until)}
}

// withControls wraps a pause or parking route. It requires a ready node and a state version that supports them.
func (s *server) withControls(next http.HandlerFunc) http.HandlerFunc {
	return s.whenReady(func(w http.ResponseWriter, r *http.Request) {
		if s.Node.Settings().Version < sqs.ControlsVersion {
			s.fail(w, refusef(http.StatusConflict, "pausing and parking require state version %d: upgrade all members", sqs.ControlsVersion))
			return
		}
		next(w, r)
	})
}

func (s *server) postPause(w http.ResponseWriter, r *http.Request) {
	switch pause, err := decodeBody[Pause](r); {
	case err != nil:
		s.fail(w, err)
	case pause.Seconds == nil:
		s.setPausedUntil(w, r, "forever", sqs.PausedForever)
	case *pause.Seconds < 1 || *pause.Seconds > maxPauseSeconds:
		s.fail(w, refusef(http.StatusBadRequest, "invalid seconds %d: expected 1 to %d (365 days)", *pause.Seconds, maxPauseSeconds))
	default:
		end := (int64(s.Node.Now())+999)/1000 + *pause.Seconds // rounded up, so the pause is never shorter than requested
		s.setPausedUntil(w, r, strconv.FormatInt(end, 10), sqs.Time(end*1000))
	}
}

func (s *server) postResume(w http.ResponseWriter, r *http.Request) { s.setPausedUntil(w, r, "0", 0) }

// setPausedUntil sets the queue's PausedUntil attribute. value is the attribute's text form of the time until.
func (s *server) setPausedUntil(w http.ResponseWriter, r *http.Request, value string, until sqs.Time) {
	key := pathKey(r)
	note(r, "paused_until", value)
	_, index, ok := s.do(w, r, sqs.SetQueueAttributes{Queue: key, Attributes: []sqs.Attribute{{Name: sqs.PausedUntil, Value: value}}})
	if !ok {
		return
	}
	note(r, "index", index)
	w.Header().Set(IndexHeader, strconv.FormatUint(index, 10))
	s.Logger.Info("queue pause changed", "account", key.Account, "queue", key.Name, "paused_until", value, "index", index)
	s.respond(w, newPauseState(until))
}
