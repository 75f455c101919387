package lambdaadmin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/delivery"
	"holdfast.internal/raftfsm"
)

// FunctionURL is the request of POST and PUT /functions/{name}.
type FunctionURL struct {
	URL string `json:"url"`
}

// functionChange changes one entry of the lambda setting. Clients cannot do that by replacing the whole setting,
// because they read it with the passwords masked.
type functionChange struct {
	Method    string // POST adds the function, PUT changes its URL, DELETE removes it, and GET changes nothing
	Name, URL string
}

// rejection says why a functionChange failed. It is zero for success.
type rejection struct {
	Status int
	Text   string
}

var errLeaderSilent = errors.New("the leader did not respond")

func (s *service) changeFunction(w http.ResponseWriter, r *http.Request) {
	var body FunctionURL
	if r.Method != http.MethodDelete {
		if err := s.port.Decode(r, &body); err != nil {
			s.port.Fail(w, err)
			return
		}
	}
	if err := s.node.Sync(r.Context()); err != nil { // unlike changeOnLeader, this waits for an election
		s.port.Fail(w, err)
		return
	}
	switch rejected, err := s.change(r.Context(), functionChange{r.Method, r.PathValue("name"), body.URL}); {
	case err != nil:
		s.port.Fail(w, err)
	case rejected.Status == http.StatusServiceUnavailable:
		s.port.Fail(w, errors.New(rejected.Text))
	case rejected.Status != 0:
		s.port.Reject(w, rejected.Status, rejected.Text)
	default:
		_ = s.node.Sync(r.Context()) // the change is committed; this only lets the caller's next read see it
		s.port.Respond(w, struct{}{})
	}
}

// change runs c on the leader. A failed query does not tell whether it ran, so a harmless one goes first.
func (s *service) change(ctx context.Context, c functionChange) (rejection, error) {
	switch _, err := s.changeOnLeader(ctx, functionChange{Method: http.MethodGet}); {
	case errors.Is(err, cluster.ErrNoLeader): // the caller has just reached a leader, which therefore lacks the query
		return rejection{http.StatusConflict, "the leader runs an older version of Holdfast, which cannot change single functions; " +
			"upgrade all nodes, or try again if the leader has just changed"}, nil
	case err != nil: // its text may contain the leader's address
		return rejection{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, errLeaderSilent)
	}
	rejected, err := s.changeOnLeader(ctx, c)
	if err != nil {
		return rejected, errLeaderSilent
	}
	return rejected, nil
}

// changeLocally reads, changes and writes the setting. SetSetting has no precondition, so all nodes run this on the
// leader, whose lock keeps concurrent changes from overwriting each other.
func (s *service) changeLocally(c functionChange) rejection {
	if c.Method == http.MethodGet {
		return rejection{}
	}
	s.changing.Lock()
	defer s.changing.Unlock()
	ctx := context.Background() // the node applies its request timeout
	if err := s.node.Sync(ctx); err != nil {
		return rejection{http.StatusServiceUnavailable, err.Error()}
	}
	before := s.node.Settings().Delivery.Functions
	after, rejected := c.applyTo(before)
	if rejected.Status != 0 || after == before {
		return rejected
	}
	switch outcome, err := s.node.Do(ctx, raftfsm.SetSetting{Name: "lambda", Value: after}); {
	case err != nil:
		return rejection{http.StatusServiceUnavailable, err.Error()}
	case outcome.Err != nil:
		return rejection{http.StatusBadRequest, outcome.Err.Error()}
	}
	return rejection{}
}

// applyTo returns the changed value of the lambda setting. Applying a change twice is the same as applying it once.
func (c functionChange) applyTo(setting string) (string, rejection) {
	if strings.ContainsAny(c.Name, "=,") {
		return "", rejection{http.StatusBadRequest, "the name must consist of letters, digits, hyphens and underscores"}
	}
	entries, entry := strings.FieldsFunc(setting, func(r rune) bool { return r == ',' }), c.Name+"="+c.URL
	isNamed := func(e string) bool { return strings.HasPrefix(e, c.Name+"=") }
	switch i := slices.IndexFunc(entries, isNamed); {
	case c.Method == http.MethodDelete:
		return strings.Join(slices.DeleteFunc(entries, isNamed), ","), rejection{}
	case c.Method == http.MethodPut && i < 0:
		return "", rejection{http.StatusNotFound, fmt.Sprintf("function %.200q does not exist", c.Name)}
	case i < 0:
		entries = append(entries, entry)
	case c.Method == http.MethodPost && entries[i] != entry:
		return "", rejection{http.StatusConflict, "a function named " + c.Name + " already exists"}
	default:
		entries[i] = entry
	}
	if err := c.check(); err != nil {
		return "", rejection{http.StatusBadRequest, err.Error()}
	}
	return strings.Join(entries, ","), rejection{}
}

func (c functionChange) check() error {
	if strings.Contains(c.URL, ",") {
		return errors.New("write a comma in the URL as %2C")
	}
	if _, err := (delivery.Rules{Functions: c.Name + "=http://localhost"}).ParseFunctions(); err != nil {
		return errors.New("the name must consist of up to 64 letters, digits, hyphens and underscores")
	}
	_, err := delivery.Rules{Functions: c.Name + "=" + c.URL}.ParseFunctions()
	return cmp.Or(errors.Unwrap(err), err)
}
