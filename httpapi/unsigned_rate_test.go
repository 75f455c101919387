package httpapi_test

import (
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/proxies"
	"holdfast.internal/iam"
)

func TestDeniedRequestsAreLimitedByAddress(t *testing.T) {
	var seconds atomic.Int64
	w := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) {
		c.Now = func() time.Time { return time.Unix(seconds.Load(), 0) }
		c.TrustedProxies = proxies.Trusted{netip.MustParsePrefix("127.0.0.0/8")}
	})
	from := func(a actor, address string) response {
		r := a.request(sqsJSON, "ListQueues", "{}")
		r.Header.Set("X-Forwarded-For", address)
		return w.send(r)
	}
	forger := w.full
	forger.key.Secret = "guessed"
	for range 499 {
		from(w.nobody, "2001:db8::1").expect(t, 403, "AccessDenied")
		from(forger, "2001:db8::2").expect(t, 403, "InvalidSignature")
	}
	from(forger, "2001:db8::1")
	from(forger, "2001:db8::1")
	from(forger, "2001:db8::3").expect(t, 403, "RequestThrottled", "from this address")
	from(w.nobody, "2001:db8::3").expect(t, 403, "RequestThrottled", "from this address")
	from(w.full, "2001:db8::1").expect(t, 200)
	// Once in 16,384 runs, two addresses share a rate limit bucket. In that case, try again from another address.
	if from(forger, "192.0.2.1").header["x-holdfast-outcome"] != "" {
		from(forger, "192.0.2.2").expect(t, 403, "InvalidSignature")
	}
	seconds.Store(1)
	from(w.nobody, "2001:db8::1").expect(t, 403, "AccessDenied")
}

func TestUnsignedRequestsHaveTheOwnersRate(t *testing.T) {
	w := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) { c.Now = func() time.Time { return time.Unix(1, 0) } })
	w.full.post(sqsJSON, "SetQueueAttributes", `{"QueueUrl":"q","Attributes":{"Policy":
		"{\"Statement\":[{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"sqs:SendMessage\",\"Resource\":\"*\"}]}"}}`).expect(t, 200)
	w.change(iam.UpdateAccount{ID: accountA, Quotas: &iam.Quotas{Rate: 2}})
	for _, sender := range []actor{w.nobody, w.full} {
		send := func() response {
			return sender.call(sqsJSON, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "m")
		}
		send().expect(t, 200)
		send().expect(t, 200)
		send().expect(t, 403, "request rate quota")
	}
}
