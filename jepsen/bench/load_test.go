package bench

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestStepsCountWhatTheBrokerGot(t *testing.T) {
	for _, c := range []struct {
		phase                  string
		moved, stored, deleted int
	}{
		{phaseSend, 2, 2, 0},
		{phaseBatch, 20, 20, 0},
		{phaseCycle, 2, 0, 2},
		{phaseJSONCycle, 2, 0, 2},
		{phaseTopicCycle, 20, 0, 2},
		{phaseRawTopicCycle, 20, 0, 2},
	} {
		t.Run(c.phase, func(t *testing.T) {
			f, endpoint := newFakeSQS(t)
			load, err := NewLoad(t.Context(), Options{Endpoints: []string{endpoint}, Connections: 2}, c.phase)
			if err != nil {
				t.Fatal(err)
			}
			defer load.Close()
			var moved, stored int
			for _, step := range load.Steps {
				n, err := step(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				moved += n
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			for _, bodies := range f.queues {
				stored += len(bodies)
			}
			if moved != c.moved || stored != c.stored || f.deleted != c.deleted {
				t.Errorf("got %d moved, %d stored, %d deleted, want %+v", moved, stored, f.deleted, c)
			}
		})
	}
}

func TestLoadTrustsTheGivenCA(t *testing.T) {
	f, _ := newFakeSQS(t)
	server := httptest.NewTLSServer(f)
	t.Cleanup(server.Close)
	trust := server.Client().Transport.(*http.Transport).TLSClientConfig
	for _, client := range []string{Raw, Standard} {
		load, err := NewLoad(t.Context(), Options{Endpoints: []string{server.URL}, TLS: trust, Client: client, Connections: 1}, phaseCycle)
		if err != nil {
			t.Fatal(err)
		}
		if n, err := load.Steps[0](t.Context()); n != 1 || err != nil {
			t.Errorf("%s: got %d messages, error %v", client, n, err)
		}
		load.Close()
	}
}
