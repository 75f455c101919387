package lambdaadmin

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/cluster"
)

func TestAnOlderLeaderIsToldApartFromALostResponse(t *testing.T) {
	add, older := functionChange{http.MethodPost, "ship", "http://127.0.0.1:1/"}, true
	s := &service{changeOnLeader: func(_ context.Context, c functionChange) (rejection, error) {
		if older || c == add {
			return rejection{}, cluster.ErrNoLeader // a relay also reports a lost response like this
		}
		return rejection{}, nil
	}}
	if got, err := s.change(t.Context(), add); err != nil || got.Status != http.StatusConflict || !strings.Contains(got.Text, "upgrade") {
		t.Errorf("got %v and %v from an older leader", got, err)
	}
	older = false
	if _, err := s.change(t.Context(), add); err == nil || errors.Is(err, cluster.ErrNoLeader) {
		t.Errorf("got %v for a lost response, want an unknown outcome", err)
	}
}
