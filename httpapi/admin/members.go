package admin

import (
	"encoding/json"
	"errors"
	"net/http"

	"holdfast.internal/cluster"
)

// maxMemberRequest is the maximum body size of a membership change request, in bytes.
const maxMemberRequest = 4 << 10

// MemberRequest is the body of POST /members, /members/{name}/replace and /members/{name}/move.
type MemberRequest struct {
	Name string `json:"name,omitempty"` // optional if the path contains the name
	Peer string `json:"peer"`           // HOST:PORT of the member's peer port

	AllowPlain bool `json:"allow_plain,omitempty"` // admit an unencrypted node to an encrypted cluster
	Standby    bool `json:"standby,omitempty"`     // add the node as a standby
}

// MemberProgress is the progress of a membership change. Each request advances the change by one step. Until the stage
// is done, the response has status 202 and the client must repeat the request.
type MemberProgress struct {
	Name    string              `json:"name"`
	Stage   cluster.MemberStage `json:"stage"` // waiting, leaving, catching-up or done
	Detail  string              `json:"detail"`
	Applied uint64              `json:"applied,omitempty"` // last log index applied by the member that is catching up
	Goal    uint64              `json:"goal,omitempty"`    // log index that the member must reach
}

func (s *server) getMembers(w http.ResponseWriter, _ *http.Request) {
	s.respond(w, each(s.Node.Status().Members, newMember))
}

// postMember returns the handler for a membership change that takes a peer address: add, replace or move.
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
			s.changeMembers(w, r, cluster.MemberChange{Action: action, Name: request.Name, Address: request.Peer, AllowPlain: request.AllowPlain, Standby: request.Standby})
		}
	}
}

func (s *server) deleteMember(w http.ResponseWriter, r *http.Request) {
	s.changeMembers(w, r, cluster.MemberChange{Action: cluster.RemoveMember, Name: r.PathValue("name")})
}

func (s *server) promoteMember(w http.ResponseWriter, r *http.Request) {
	s.changeMembers(w, r, cluster.MemberChange{Action: cluster.PromoteMember, Name: r.PathValue("name")})
}

func (s *server) changeMembers(w http.ResponseWriter, r *http.Request, change cluster.MemberChange) {
	note(r, "name", change.Name)
	note(r, "peer", change.Address)
	if change.AllowPlain {
		note(r, "allow_plain", "true")
	}
	if change.Standby {
		note(r, "standby", "true")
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
