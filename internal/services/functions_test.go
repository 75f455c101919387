package services_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

func addFunction(m *member, name string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodPost, "http://localhost/functions/"+name, strings.NewReader(`{"url":"http://127.0.0.1/"}`))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	m.admin.ServeHTTP(response, r)
	return response
}

func TestAddingAFunctionBeforeStateVersion6ChangesNothing(t *testing.T) {
	members := startCluster(t, services.All(), func(c *cluster.Config) { c.Seed.VersionLimit = 5 })
	members[0].do(raftfsm.SetSetting{Name: "access", Value: "open"})
	for _, m := range members {
		testenv.Must(t, m.node.Sync(t.Context()))
		if got := addFunction(m, "f"); got.Code != http.StatusConflict || !strings.Contains(got.Body.String(), "needs state version 6") {
			t.Errorf("got %d %v %s", got.Code, got.Header(), got.Body)
		}
	}
}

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
			if response := addFunction(members[i%len(members)], fmt.Sprint("f", i)); response.Code != http.StatusOK {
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
