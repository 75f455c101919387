package admin

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/internal/httpapi/adminhttp"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// IndexHeader is the response header with the Raft log index of a change to a queue or its messages.
const IndexHeader = "x-holdfast-index"

// doOnce is like do, but applies the optional idempotency key (?key=) and preconditions (?incarnation=, ?seen=) in the
// query. A repeated request with the same key gets the result and log index of the first request.
func (s *server) doOnce(w http.ResponseWriter, r *http.Request, c raftfsm.Command, bodies ...[]byte) (result any, index uint64, ok bool) {
	c, err := s.withConditions(r, c)
	if err != nil {
		s.fail(w, err)
		return nil, 0, false
	}
	if result, index, ok = s.do(w, r, c, bodies...); ok {
		w.Header().Set(IndexHeader, strconv.FormatUint(index, 10))
		note(r, "index", index)
	}
	return result, index, ok
}

func (s *server) withConditions(r *http.Request, c raftfsm.Command) (raftfsm.Command, error) {
	query := r.URL.Query()
	if !query.Has("key") && !query.Has("incarnation") && !query.Has("seen") {
		return c, nil
	}
	// A node that has not joined a cluster has no state version. It rejects the command later, for lack of a leader.
	if settings := s.Node.Settings(); settings.ClusterID != "" && settings.Version < raftfsm.ConfirmedVersion {
		return nil, refusef(http.StatusConflict, "conditional requests require state version %d: upgrade all members, or use the command line", raftfsm.ConfirmedVersion)
	}
	seen, err := parseSeen(r)
	if err != nil {
		return nil, err
	}
	confirmed := raftfsm.Confirmed{Seen: seen, Command: c}
	if key := query.Get("key"); key != "" {
		// Scope the key to the caller, the target and the command, so that it cannot reveal or block another change.
		var builtIn *raftfsm.Registry // nil is enough: Confirmed wraps only built-in commands
		scope := []string{callerOf(r).auditIdentity("", "").PrincipalID, r.URL.Path, query.Get("sequence"), builtIn.CommandName(c)}
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", scope, key))
		copy(confirmed.Key[:], sum[:])
	}
	return confirmed, nil
}

func parseSeen(r *http.Request) (seen sqs.Seen, err error) {
	query := r.URL.Query()
	if query.Has("incarnation") {
		if seen.Incarnation, err = parseOrdinal("incarnation", query.Get("incarnation")); err != nil {
			return seen, err
		}
	}
	if len(query["seen"]) > sqs.MaxSeenMessages {
		return seen, refusef(http.StatusBadRequest, "too many seen parameters: the limit is %d", sqs.MaxSeenMessages)
	}
	for _, text := range query["seen"] {
		before, after, _ := strings.Cut(text, ":")
		sequence, sequenceErr := parseOrdinal("sequence", before)
		count, countErr := strconv.Atoi(after)
		if sequenceErr != nil || countErr != nil {
			return seen, refusef(http.StatusBadRequest, "invalid seen %q: expected SEQUENCE:RECEIVE_COUNT", text)
		}
		seen.Messages = append(seen.Messages, sqs.SeenMessage{Sequence: sequence, ReceiveCount: count})
	}
	return seen, nil
}

func parseOrdinal(name, text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil || n == 0 {
		return 0, refusef(http.StatusBadRequest, "invalid %s %q: expected a positive integer", name, text)
	}
	return n, nil
}

// messageToChange is like findMessage, but with ?sequence= it checks only that position and lets the state machine
// reject a mismatch. The message may be gone because this request is a retry of one that succeeded.
func (s *server) messageToChange(w http.ResponseWriter, r *http.Request, text string) (sqs.Peeked, bool) {
	leave, err := adminhttp.Enter(r.Context(), adminhttp.Messages)
	if err != nil {
		s.fail(w, err)
		return sqs.Peeked{}, false
	}
	defer leave()
	id, valid := ParseMessageID(text)
	if !valid || !r.URL.Query().Has("sequence") {
		return s.findMessage(w, r, text)
	}
	sequence, err := parseOrdinal("sequence", r.URL.Query().Get("sequence"))
	if err != nil {
		s.fail(w, err)
		return sqs.Peeked{}, false
	}
	page, err := s.Node.Peek(r.Context(), pathKey(r), sqs.AnyState, sequence-1, 1)
	if err == nil && len(page.Messages) > 0 && page.Messages[0].Sequence == sequence && messageIDOf(page.Messages[0]) == id {
		return page.Messages[0].Peeked, true
	}
	return sqs.Peeked{Sequence: sequence}, true // Body is 0, which matches no message
}
