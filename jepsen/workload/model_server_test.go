package workload_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// modelServer is an HTTP transport backed by the model. While unreliable is set, it drops requests and responses, and
// executes some requests long after their clients have timed out.
type modelServer struct {
	lag        time.Duration // maximum delay of a request or response
	unreliable atomic.Bool
	late       sync.WaitGroup

	mu     sync.Mutex
	model  model
	random *rand.Rand
	said   map[string]output // cached responses that the stale node repeats
}

func (s *modelServer) within(d time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(1 + s.random.Int64N(int64(d)))
}

func (s *modelServer) mishap() bool { return s.unreliable.Load() && s.within(100) == 1 }

func (s *modelServer) RoundTrip(r *http.Request) (*http.Response, error) {
	defer r.Body.Close()
	action, in := strings.TrimPrefix(r.Header.Get("X-Amz-Target"), "AmazonSQS."), input{node: r.URL.Host}
	if err := cmp.Or(r.Context().Err(), json.NewDecoder(r.Body).Decode(&in)); err != nil {
		return nil, err
	}
	time.Sleep(s.within(s.lag))
	if s.mishap() {
		return nil, errors.New("request lost")
	}
	if s.mishap() {
		s.late.Go(func() {
			time.Sleep(s.within(10 * time.Second))
			s.execute(action, in)
		})
		return nil, errors.New("request held up")
	}
	out := s.execute(action, in)
	for end := time.Now().Add(in.WaitTimeSeconds.duration()); len(out) == 0 && time.Now().Before(end); {
		time.Sleep(200 * time.Millisecond)
		out = s.execute(action, in)
	}
	time.Sleep(s.within(s.lag))
	w := httptest.NewRecorder()
	switch {
	case s.mishap():
		out = refusal("InternalFailure")
		w.WriteHeader(http.StatusInternalServerError)
	case out["__type"] != nil:
		w.WriteHeader(http.StatusBadRequest)
	}
	err := json.NewEncoder(w).Encode(out)
	return w.Result(), err
}

func (s *modelServer) execute(action string, in input) output {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.model.runTasks()
	out := s.model.execute(action, in)
	stale := s.model.flaw == staleReads && action == "ListQueueTags" || s.model.flaw == staleLists && action == "ListQueues"
	if key := in.QueueURL + in.NextToken; stale && in.node == "n1" {
		if s.said[key] == nil {
			s.said[key] = out
		}
		return s.said[key]
	}
	return out
}

func (s *modelServer) restart() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.model.restart()
}
