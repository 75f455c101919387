package admin

import (
	"encoding/json"
	"net/http"

	"holdfast.internal/iam"
)

// Role is an element of GET /accounts/{account}/roles.
type Role struct {
	Name              string                     `json:"name"`
	ARN               string                     `json:"arn"`
	ID                string                     `json:"id"`
	CreatedMS         int64                      `json:"created_ms"` // Unix milliseconds
	Description       string                     `json:"description,omitempty"`
	MaxSessionSeconds int                        `json:"max_session_seconds"`
	Trust             json.RawMessage            `json:"trust"`
	Tags              map[string]string          `json:"tags"`
	Attached          []string                   `json:"attached"`
	Inline            map[string]json.RawMessage `json:"inline"`
	// Assumed is true if a session has been issued since the role was created or its sessions were last revoked.
	Assumed bool `json:"assumed"`
}

func (s *server) newRole(r *iam.Role) Role {
	return Role{
		Name: r.Name, ARN: r.ARNIn(s.partition()), ID: r.ID, CreatedMS: int64(r.Created), Description: r.Description,
		MaxSessionSeconds: r.MaxSessionSeconds, Trust: json.RawMessage(r.Trust), Tags: identityTags(r.Tags),
		Attached: append([]string{}, r.Attached...), Inline: inlineDocuments(r.Inline), Assumed: r.SessionKey != nil,
	}
}

// findRole looks up a role in the account named in the request path.
func findRole(r *http.Request, state *iam.State, name string) (*iam.Role, error) {
	if role := state.Role(r.PathValue("account"), name); role != nil {
		return role, nil
	}
	return nil, iam.Missing(iam.ReasonNoSuchRole, name)
}

func (s *server) getRoles(r *http.Request, state *iam.State) (any, error) {
	return each(state.Roles(r.PathValue("account")), s.newRole), nil
}

func (s *server) getRole(r *http.Request, state *iam.State) (any, error) {
	role, err := findRole(r, state, r.PathValue("role"))
	if err != nil {
		return nil, err
	}
	return s.newRole(role), nil
}

func (s *server) revokeRoleSessions(r *http.Request, state *iam.State) (any, error) {
	role, err := findRole(r, state, r.PathValue("role"))
	if err != nil {
		return nil, err
	}
	return s.change(r, iam.RevokeSessions{Account: role.Account, Role: role.Name})
}
