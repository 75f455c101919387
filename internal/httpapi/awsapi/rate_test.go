package awsapi_test

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sigv4"
)

// watchedJSON is the JSON protocol with a hook, onRead, that runs before a request body is parsed.
type watchedJSON struct {
	awsapi.JSON
	onRead func(*awsapi.Request)
}

func (w *watchedJSON) Read(r *awsapi.Request) (wire.Input, int, error) {
	w.onRead(r)
	return w.JSON.Read(r)
}

func watchedService(bulk bool, onRead func(*awsapi.Request)) *awsapi.Service {
	actions := awsapi.Actions("toy", []awsapi.Action{{Name: "Load", Rule: awsapi.OnNothing, Run: func(*awsapi.Request) error { return nil }}})
	return &awsapi.Service{Name: "toy", Actions: actions, Bulk: bulk, Claim: func(*fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
		return actions["Load"], &watchedJSON{onRead: onRead}
	}}
}

var largeBody = `{"v":"` + strings.Repeat("x", 9000) + `"}`

func TestRequestOverTheRateIsNotParsed(t *testing.T) {
	for _, bulk := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			parsed := 0
			f := newFixture(t, watchedService(bulk, func(*awsapi.Request) { parsed++ }))
			defer f.log.Close(t.Context())
			f.do(iam.Update{Changes: []iam.Change{iam.UpdateAccount{ID: account, Quotas: &iam.Quotas{Rate: 2}}}})
			for i, want := range []string{"200 ", "200 ", "Throttl", "Throttl"} {
				if got := f.serve(f.request(userKey, "toy", "/", largeBody)); !strings.Contains(got, want) || parsed != min(i+1, 2) {
					t.Errorf("bulk %t, request %d: got %s after parsing %d, want %s", bulk, i, got, parsed, want)
				}
			}
			if got := f.serve(f.request(sigv4.Credentials{ID: userKey.ID, Secret: "wrong"}, "toy", "/", largeBody)); !strings.HasPrefix(got, "403 ") {
				t.Errorf("bulk %t: got %s for a wrong signature", bulk, got)
			}
		})
	}
}

func TestBulkRequestsOfOneAccountDelayNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const other = "222222222222"
		var parsing atomic.Int32
		release := make(chan struct{})
		f := newFixture(t, watchedService(true, func(r *awsapi.Request) {
			if r.Caller.Account == account {
				parsing.Add(1)
				<-release
			}
		}))
		defer f.log.Close(t.Context())
		otherKey := sigv4.Credentials{ID: "AKIAOTHER", Secret: "secret-of-the-other-key"}
		f.do(iam.Update{Changes: []iam.Change{
			iam.CreateAccount{ID: other},
			iam.CreateUser{Account: other, User: "u"},
			iam.AddKey{Account: other, User: "u", ID: otherKey.ID, Secret: iam.Secret{Data: otherKey.Secret}},
		}})
		var requests sync.WaitGroup
		for range 3 {
			request := f.request(userKey, "toy", "/", `{"v":"`+strings.Repeat("x", 1_000_000)+`"}`)
			requests.Go(func() { f.serve(request) })
		}
		synctest.Wait()
		if got := f.serve(f.request(otherKey, "toy", "/", largeBody)); !strings.HasPrefix(got, "200 ") || parsing.Load() != 1 {
			t.Errorf("got %s while %d requests of the first account were parsed, want 200 and 1", got, parsing.Load())
		}
		close(release)
		requests.Wait()
		if parsing.Load() != 3 || f.server.Leased() != 0 {
			t.Errorf("got %d parsed requests and %d leased bytes, want 3 and 0", parsing.Load(), f.server.Leased())
		}
	})
}
