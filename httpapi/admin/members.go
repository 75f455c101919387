package admin

import (
	"encoding/json"
	"errors"
	"net/http"

	"holdfast.internal/cluster"
)

// maxMemberRequest bounds the body of a change of members.
const maxMemberRequest = 4 << 10

// MemberRequest is the body of POST /members, /members/{name}/replace and /members/{name}/move.
type MemberRequest struct {
	Name string `json:"name,omitempty"` // unless the path has it
	Peer string `json:"peer"`           // HOST:PORT of its peer port

	AllowPlain bool `json:"allow_plain,omitempty"` // admit an unencrypted node to an encrypted cluster
}

// MemberProgress is how far a change of members has come. Each request takes one step: it is
// answered with 202, and is to be repeated, until the stage is done.
type MemberProgress struct {
	Name    string              `json:"name"`
	Stage   cluster.MemberStage `json:"stage"` // waiting, leaving, catching-up or done
	Detail  string              `json:"detail"`
	Applied uint64              `json:"applied,omitempty"` // index of a member that catches up
	Goal    uint64              `json:"goal,omitempty"`    // and the one that it must reach
}

func (s *server) getMembers(w http.ResponseWriter, _ *http.Request) {
	s.respond(w, each(s.Node.Status().Members, newMember))
}

// postMember is the handler of a change that has an address.
func (s *server) postMember(action cluster.MemberAction) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		named := r.PathValue("name")
		request := MemberRequest{Name: named}
		decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxMemberRequest))
		decoder.DisallowUnknownFields()
		switch err := decoder.Decode(&request); {
		case err != nil:
			s.refuse(w, http.StatusBadRequest, `invalid request body, expected {"name":"NAME","peer":"HOST:PORT"}: `+err.Error())
		case named != "" && request.Name != named:
			s.refuse(w, http.StatusBadRequest, "the member name in the body differs from the name in the path")
		default:
			s.changeMembers(w, r, cluster.MemberChange{Action: action, Name: request.Name, Address: request.Peer, AllowPlain: request.AllowPlain})
		}
	}
}

func (s *server) deleteMember(w http.ResponseWriter, r *http.Request) {
	s.changeMembers(w, r, cluster.MemberChange{Action: cluster.RemoveMember, Name: r.PathValue("name")})
}

func (s *server) changeMembers(w http.ResponseWriter, r *http.Request, change cluster.MemberChange) {
	note(r, "name", change.Name)
	note(r, "peer", change.Address)
	if change.AllowPlain {
		note(r, "allow_plain", "true")
	}
	p, err := s.Node.ChangeMembers(r.Context(), change)
	if refused, ok := errors.AsType[*cluster.MemberError](err); ok {
		s.refuse(w, memberRefusalStatus(refused.Reason), refused.Message)
		return
	}
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if p.Stage != cluster.StageDone {
		w.WriteHeader(http.StatusAccepted)
	}
	s.write(w, MemberProgress{Name: change.Name, Stage: p.Stage, Detail: p.Detail, Applied: p.Applied, Goal: p.Goal})
}

func memberRefusalStatus(reason cluster.MemberRefusal) int {
	switch reason {
	case cluster.RefusedInvalid:
		return http.StatusBadRequest
	case cluster.RefusedUnknown:
		return http.StatusNotFound
	default:
		return http.StatusConflict
	}
}
