package services_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

func TestFunctionsAddedThroughSeveralNodesAtOnceAreAllKept(t *testing.T) {
	const functions = 9
	members := startCluster(t, services.All())
	members[0].do(raftfsm.SetSetting{Name: "access", Value: "open"})
	for _, m := range members {
		testenv.Must(t, m.node.Sync(t.Context()))
	}
	var adding sync.WaitGroup
	for i := range functions {
		adding.Go(func() {
			r := httptest.NewRequest(http.MethodPost, fmt.Sprint("http://localhost/functions/f", i), strings.NewReader(`{"url":"http://127.0.0.1/"}`))
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("Content-Type", "application/json")
			response := httptest.NewRecorder()
			if members[i%len(members)].admin.ServeHTTP(response, r); response.Code != http.StatusOK {
				t.Errorf("got %d %s", response.Code, response.Body)
			}
		})
	}
	adding.Wait()
	testenv.Must(t, members[0].node.Sync(t.Context()))
	if got := members[0].node.Settings().Delivery.Functions; strings.Count(got, "=") != functions {
		t.Errorf("got %s, want %d functions", got, functions)
	}
}
