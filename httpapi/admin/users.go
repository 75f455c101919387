package admin

import (
	"encoding/json"
	"net/http"

	"holdfast.internal/iam"
)

// User is an element of GET /accounts/{account}/users.
type User struct {
	Name      string                     `json:"name"`
	ARN       string                     `json:"arn"`
	ID        string                     `json:"id"`
	CreatedMS int64                      `json:"created_ms"` // Unix milliseconds
	Tags      map[string]string          `json:"tags"`
	Attached  []string                   `json:"attached"`
	Inline    map[string]json.RawMessage `json:"inline"`
	Keys      []Key                      `json:"keys"`
}

// NewUser is the body of POST /accounts/{account}/users.
type NewUser struct {
	Name   string   `json:"name"`
	Attach []string `json:"attach,omitempty"`
	Key    bool     `json:"key,omitempty"` // also create an access key
}

// AddedUser is the response to POST /accounts/{account}/users.
type AddedUser struct {
	ARN string  `json:"arn"`
	Key KeyPair `json:"key,omitzero"`
}

func (s *server) newUser(u *iam.User) User {
	return User{
		Name: u.Name, ARN: u.ARNIn(s.partition()), ID: u.ID, CreatedMS: int64(u.Created), Tags: identityTags(u.Tags),
		Attached: append([]string{}, u.Attached...), Inline: inlineDocuments(u.Inline), Keys: keysOf(u),
	}
}

func identityTags(tags []iam.Tag) map[string]string {
	values := map[string]string{}
	for _, t := range tags {
		values[t.Key] = t.Value
	}
	return values
}

func inlineDocuments(policies []*iam.Policy) map[string]json.RawMessage {
	documents := map[string]json.RawMessage{}
	for _, p := range policies {
		documents[p.Name] = json.RawMessage(p.Document)
	}
	return documents
}

// findUser looks up a user in the account named in the request path.
func findUser(r *http.Request, state *iam.State, name string) (*iam.User, error) {
	if u := state.User(r.PathValue("account"), name); u != nil {
		return u, nil
	}
	return nil, iam.Missing(iam.ReasonNoSuchUser, name)
}

func (s *server) getUsers(r *http.Request, state *iam.State) (any, error) {
	return each(state.Users(r.PathValue("account")), s.newUser), nil
}

func (s *server) getUser(r *http.Request, state *iam.State) (any, error) {
	u, err := findUser(r, state, r.PathValue("user"))
	if err != nil {
		return nil, err
	}
	return s.newUser(u), nil
}

func (s *server) postUser(r *http.Request, state *iam.State) (any, error) {
	wanted, err := decodeBody[NewUser](r)
	if err != nil {
		return nil, err
	}
	note(r, "user", wanted.Name)
	note(r, "attach", wanted.Attach)
	u := iam.User{Account: r.PathValue("account"), Name: wanted.Name, Path: "/"}
	changes := []iam.Change{iam.CreateUser{Account: u.Account, User: u.Name}}
	for _, name := range wanted.Attach {
		changes = append(changes, iam.AttachPolicy{Account: u.Account, User: u.Name, Policy: name})
	}
	added := AddedUser{ARN: u.ARNIn(s.partition())}
	if wanted.Key {
		added.Key = RandomKeyPair()
		addKey, err := s.addKey(r, state, u.Name, added.Key)
		if err != nil {
			return nil, err
		}
		changes = append(changes, addKey)
	}
	_, err = s.change(r, changes...)
	return added, err
}

func (s *server) deleteUser(r *http.Request, _ *iam.State) (any, error) {
	c := iam.DeleteUser{Account: r.PathValue("account"), User: r.PathValue("user")}
	if err := readSwitches(r, map[string]*bool{"force": &c.Force}); err != nil {
		return nil, err
	}
	return s.change(r, c)
}
