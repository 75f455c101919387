package oidc

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testissuer"
)

// world is a cache in virtual time, with issuers that take a second to respond.
type world struct {
	*testing.T
	cache Cache
	start time.Time

	mu       sync.Mutex
	key      testissuer.Key
	failure  delivery.Result
	claimed  string // the issuer in the configuration, if it is not the true one
	attempts int
	ca       string
}

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) { test(&world{T: t, start: time.Now(), key: testissuer.ECDSA("first")}) })
}

func (w *world) fetch(ctx context.Context, address string, _ int) ([]byte, delivery.Result) {
	issuer, isConfiguration := strings.CutSuffix(address, "/.well-known/openid-configuration")
	w.mu.Lock()
	text, failure := testissuer.KeySet(w.key.JWK()), w.failure
	if isConfiguration {
		w.attempts++
		text = fmt.Sprintf(`{"issuer":%q,"jwks_uri":"https://keys.test"}`, issuer+w.claimed)
	}
	w.mu.Unlock()
	time.Sleep(time.Second / 2)
	if failure.Cause == delivery.TimedOut {
		<-ctx.Done()
	}
	if failure.Cause != "" {
		return nil, failure
	}
	return []byte(text), delivery.Result{Class: delivery.Delivered}
}

func (w *world) verify(p *iam.OIDCProvider, key testissuer.Key) error {
	token, _ := Parse(key.Token("https://"+p.Name, now, nil, nil))
	source := Source{w.fetch, func() time.Duration { return time.Since(w.start) }, slog.New(slog.DiscardHandler), w.ca, 0}
	keys, err := w.cache.Keys(w.Context(), source, p, token)
	if err == nil {
		_, err = token.Verify(keys, clientIDs, now)
	}
	return err
}

var provider = &iam.OIDCProvider{Account: "1", Name: "issuer.test/"}

// expect verifies a token, and checks the error, the time that it took, and the number of discoveries so far.
func (w *world) expect(key testissuer.Key, want string, wait time.Duration, attempts int) {
	w.Helper()
	began := time.Now()
	err := w.verify(provider, key)
	waited := time.Since(began)
	synctest.Wait()
	if !strings.Contains(fmt.Sprint(err), want) || waited != wait || w.attempts != attempts {
		w.Errorf("got %v after %v and %d discoveries, want %s after %v and %d", err, waited, w.attempts, want, wait, attempts)
	}
}

const passes, forged = "<nil>", "not signed by"

func TestUnknownKeysCauseOneDiscoveryAMinute(t *testing.T) {
	inWorld(t, func(w *world) {
		first, second := w.key, testissuer.ECDSA("second")
		var junk sync.WaitGroup
		flood := func() {
			for range 20 {
				junk.Go(func() { w.verify(provider, testissuer.ECDSA("junk")) })
			}
			synctest.Wait()
		}
		flood()
		w.expect(first, passes, time.Second, 1)
		w.key = second
		w.expect(second, forged, 0, 1)
		time.Sleep(time.Minute)
		flood()
		w.expect(first, passes, 0, 2) // it does not wait with the junk
		w.expect(second, passes, time.Second, 2)
		w.expect(first, forged, 0, 2)
		junk.Wait()
	})
}

func TestWithdrawnKeyStopsWorkingAfterAnHour(t *testing.T) {
	inWorld(t, func(w *world) {
		first := w.key
		w.expect(first, passes, time.Second, 1)
		w.key = testissuer.ECDSA("second")
		time.Sleep(time.Hour - time.Second)
		w.expect(first, passes, 0, 1)
		time.Sleep(time.Second)
		w.expect(first, forged, time.Second, 2)
	})
}

func TestKeysOutlastAnOutageForADay(t *testing.T) {
	inWorld(t, func(w *world) {
		w.expect(w.key, passes, time.Second, 1)
		w.failure = delivery.Result{Cause: delivery.TimedOut}
		time.Sleep(time.Hour)
		w.expect(w.key, passes, discoveryTimeout, 2)
		time.Sleep(22 * time.Hour)
		w.expect(w.key, passes, 0, 3)
		time.Sleep(time.Hour)
		w.expect(w.key, "cannot retrieve", discoveryTimeout, 4)
		w.failure = delivery.Result{}
		w.expect(w.key, "cannot retrieve", 0, 4)
		time.Sleep(time.Minute)
		w.expect(w.key, passes, time.Second, 5)
	})
}

func TestDiscoveryErrorsGiveARemedyAndNoDetails(t *testing.T) {
	for want, failure := range map[string]delivery.Result{
		"Thumbprints do not establish trust": {Cause: delivery.TLSFailed, Detail: "internal"},
		"requires authentication":            {Cause: delivery.Answered, Status: 403, Detail: "internal"},
		"log has the cause":                  {Cause: delivery.AddressRefused, Detail: "internal"},
		"cannot retrieve":                    {}, // the configuration names another issuer
	} {
		inWorld(t, func(w *world) {
			w.failure, w.claimed = failure, "/internal"
			if got := fmt.Sprint(w.verify(provider, w.key)); !strings.Contains(got, want) || strings.Contains(got, "internal") {
				w.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestOneAccountCannotDisplaceTheKeysOfAnother(t *testing.T) {
	inWorld(t, func(w *world) {
		w.expect(w.key, passes, time.Second, 1)
		for i := range maxIssuers + 1 {
			if err := w.verify(&iam.OIDCProvider{Account: "2", Name: fmt.Sprint(i, ".test")}, w.key); err != nil {
				w.Fatal(err)
			}
		}
		w.expect(w.key, passes, 0, maxIssuers+2)
		if len(w.cache.issuers) != maxIssuers {
			w.Errorf("got %d issuers, want %d", len(w.cache.issuers), maxIssuers)
		}
	})
}

func TestSlowIssuersOfOneAccountDoNotLockOutAnother(t *testing.T) {
	inWorld(t, func(w *world) {
		w.expect(w.key, passes, time.Second, 1)
		w.failure = delivery.Result{Cause: delivery.TimedOut}
		var flood sync.WaitGroup
		for i := range maxIssuers {
			flood.Go(func() { w.verify(&iam.OIDCProvider{Account: "2", Name: fmt.Sprint(i, ".test")}, w.key) })
		}
		synctest.Wait()
		w.failure = delivery.Result{}
		w.expect(w.key, passes, 0, 11)
		if err := w.verify(&iam.OIDCProvider{Account: "1", Name: "second.test"}, w.key); err != nil {
			w.Error(err)
		}
		flood.Wait()
	})
}

func TestWrongSignaturesCauseOneDiscoveryAMinute(t *testing.T) {
	inWorld(t, func(w *world) {
		old := w.key
		w.expect(old, passes, time.Second, 1)
		w.key = testissuer.ECDSA("first") // another key under the same ID
		w.expect(w.key, forged, 0, 1)
		time.Sleep(time.Minute)
		w.expect(w.key, passes, time.Second, 2)
		w.expect(old, forged, 0, 2)
	})
}

func TestNewProviderUsesNoKeysFromBeforeItsCreation(t *testing.T) {
	inWorld(t, func(w *world) {
		old, recreated := w.key, *provider
		w.expect(old, passes, time.Second, 1)
		w.failure = delivery.Result{Cause: delivery.TLSFailed}
		recreated.Created++
		for range 2 {
			if err := w.verify(&recreated, old); err == nil {
				w.Error("a key from before the creation was accepted")
			}
		}
		w.expect(old, passes, 0, 2) // an older provider, as in another account, keeps its keys

		w.failure, w.key = delivery.Result{}, testissuer.ECDSA("second")
		recreated.Created++
		if withdrawn, current := w.verify(&recreated, old), w.verify(&recreated, w.key); withdrawn == nil || current != nil || w.attempts != 3 {
			w.Errorf("got %v and %v after %d discoveries, want only the current key to pass after 3", withdrawn, current, w.attempts)
		}
	})
}

func TestChangingTheCAForgetsKeysAndErrors(t *testing.T) {
	inWorld(t, func(w *world) {
		w.expect(w.key, passes, time.Second, 1)
		w.ca, w.failure = "wrong", delivery.Result{Cause: delivery.TLSFailed}
		w.expect(w.key, "TLS", time.Second/2, 2)
		w.ca, w.failure = "right", delivery.Result{}
		w.expect(w.key, passes, time.Second, 3)
	})
}
