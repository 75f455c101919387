package peer

import (
	"errors"
	"testing"
)

func TestSupersededNodeTrustsOnlyTheMemberThatItDialed(t *testing.T) {
	own, foreign := ca(t), ca(t)
	for name, test := range map[string]struct {
		node        string
		credentials *Credentials
		supersedes  string
		method      byte
		want        bool
	}{
		"the member":          {"s1", credentials(t, own, "s1"), "old", MethodPing, true},
		"no certificates":     {"s1", nil, "old", MethodPing, true},
		"another predecessor": {"s1", credentials(t, own, "s1"), "older", MethodPing, false},
		"another name":        {"s2", credentials(t, own, "s2"), "old", MethodPing, false},
		"another certificate": {"s1", credentials(t, own, "s2"), "old", MethodPing, false},
		"another CA":          {"s1", credentials(t, foreign, "s1"), "old", MethodPing, false},
		"a node to be added":  {"s1", credentials(t, own, "s1"), "old", MethodBootstrap, false},
	} {
		t.Run(name, func(t *testing.T) {
			successor := start(t, Config{
				Name: test.node, Credentials: test.credentials, ClusterID: func() string { return "new" },
				Supersedes: func(cluster string) bool { return cluster == test.supersedes },
			}, nil)
			var told string
			c := Config{Name: "n1", ClusterID: func() string { return "old" }, Superseded: func(from, by string) { told = from + " " + by }}
			if test.credentials != nil {
				c.Credentials = credentials(t, own, "n1")
			}
			_, err := start(t, c, nil).Call(t.Context(), Target{"s1", successor.Self().Address}, test.method, nil)
			if !errors.Is(err, ErrNotSent) || (told == "s1 new") != test.want {
				t.Errorf("got %v, and was told %q", err, told)
			}
		})
	}
}
