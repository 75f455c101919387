package sns_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

// someState returns a state that uses a wide range of features, for snapshot tests.
func someState(t *testing.T) *sns.State {
	t.Helper()
	s, outlet := sns.New(), &queues{}
	s.SetSteps(7)
	at := sns.Moment{Now: start, Rules: sns.Rules{DedupWindow: time.Minute}, Outlet: outlet}
	do := func(c sns.Command) {
		t.Helper()
		if _, _, err := s.Apply(at, c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	for _, name := range []string{"a", "b.fifo"} {
		list := []sns.Attribute{{Name: sns.DisplayName, Value: "x"}}
		if sns.IsFIFO(name) {
			list = append(list, sns.Attribute{Name: sns.FifoTopic, Value: "true"})
		}
		do(sns.CreateTopic{Topic: key(name), Attributes: list, Tags: []sns.Tag{{Key: "k", Value: "v"}}, DataProtectionPolicy: "{}"})
		for i := range 5 {
			c := sns.Subscribe{Topic: key(name), Protocol: sns.SQS, Endpoint: fmt.Sprint("arn:aws:sqs:us-east-1:000000000000:q", i), Principal: "p", Owner: account}
			c.Subscription = sns.SubscriptionID{name[0], byte(i)}
			if i == 3 {
				c.Attributes = []sns.Attribute{
					{Name: sns.FilterPolicyAttribute, Value: `{"k":["v"]}`},
					{Name: sns.RawMessageDelivery, Value: "true"},
					{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:d` + name[1:] + `"}`},
				}
			}
			do(c)
		}
	}
	do(sns.Subscribe{Topic: key("a"), Protocol: sns.HTTP, Endpoint: "http://h/", Subscription: sns.SubscriptionID{9}, Token: sns.Token{7}})
	do(sns.SetSMSAttributes{Account: account, Attributes: []sns.Attribute{{Name: "DefaultSMSType", Value: "Promotional"}}})
	g := &topicPlayer{Rand: rand.New(rand.NewPCG(1, 1))}
	for range 4 {
		do(g.publish("a"))
		do(g.publish("b.fifo"))
	}
	if s.Totals().Waiting == 0 {
		t.Fatal("nothing waits")
	}
	return s
}

// TestThawRefuses truncates a snapshot at every byte and corrupts single bytes. Thaw must return either an error or a
// state that can be encoded again.
func TestThawRefuses(t *testing.T) {
	encoded := someState(t).Freeze().AppendTo(nil)
	for n := range encoded {
		if _, err := sns.Thaw(encoded[:n], 0); err == nil {
			t.Fatalf("the first %d of %d bytes are a state", n, len(encoded))
		}
	}
	if _, err := sns.Thaw(append(bytes.Clone(encoded), 0), 0); err == nil {
		t.Error("a byte too many is a state")
	}
	refused := 0
	for n := range encoded {
		change := []byte{1, 0x80, 0xff}[n%3]
		changed := bytes.Clone(encoded)
		changed[n] ^= change
		s, err := sns.Thaw(changed, 0)
		if err != nil {
			refused++
			continue
		}
		again := s.Freeze().AppendTo(nil)
		if _, err := sns.Thaw(again, 0); err != nil {
			t.Fatalf("byte %d changed by %x: the state cannot be thawed again: %v", n, change, err)
		}
		s.Tick(sns.Moment{Now: start.Add(100 * time.Hour), Rules: sns.Rules{DedupWindow: time.Minute}, Outlet: &queues{}})
		s.Damage(key("a"))
	}
	if refused == 0 {
		t.Error("nothing was refused")
	}
}

// A damaged topic can only be inspected and deleted. Other topics keep working.
func TestDamage(t *testing.T) {
	s := someState(t)
	s.Damage(key("a"))
	thawed, err := sns.Thaw(s.Freeze().AppendTo(nil), 0)
	if err != nil {
		t.Fatal(err)
	}
	at := sns.Moment{Now: start, Rules: sns.Rules{DedupWindow: time.Minute}, Outlet: &queues{}}
	if c := thawed.Census()[0]; !c.Damaged || c.Confirmed != 5 || c.Pending != 1 || c.Waiting != 0 {
		t.Errorf("got %+v", c)
	}
	if _, _, err := thawed.Apply(at, sns.Unsubscribe{Topic: key("a"), Subscription: sns.SubscriptionID{'a', 1}, Signed: true}); err == nil {
		t.Error("a damaged topic was changed")
	}
	for range 10 {
		thawed.Tick(at)
	}
	if thawed.Totals().Waiting != 0 {
		t.Error("the other topic does not go on")
	}
	if _, _, err := thawed.Apply(at, sns.DeleteTopic{Topic: key("a")}); err != nil {
		t.Error(err)
	}
	if _, _, err := thawed.Apply(at, sns.CreateTopic{Topic: key("a")}); err != nil {
		t.Error(err)
	}
}

// TestMemory limits the memory of a subscription, and checks that a snapshot does not copy it.
func TestMemory(t *testing.T) {
	if testenv.Race {
		testenv.LeaveTo(t, "test") // the race detector inflates memory use
	}
	const topics, each = 10, 10_000
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	s := sns.New()
	at := sns.Moment{Now: start, Outlet: &queues{}}
	for i := range topics {
		topic := key(fmt.Sprint("topic-", i))
		_, _, _ = s.Apply(at, sns.CreateTopic{Topic: topic})
		for j := range each {
			c := sns.Subscribe{
				Topic: topic, Protocol: sns.SQS, Endpoint: fmt.Sprintf("arn:aws:sqs:us-east-1:000000000000:a-queue-%d", j),
				Principal: strings.Clone("arn:aws:iam::000000000000:root"), Owner: strings.Clone(account),
			}
			c.Subscription[0], c.Subscription[1], c.Subscription[2] = byte(i), byte(j), byte(j>>8)
			_, _, _ = s.Apply(at, c)
		}
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	taken := float64(after.HeapAlloc-before.HeapAlloc) / (topics * each)
	t.Logf("%.0f bytes for each subscription", taken)
	if taken > 300 {
		t.Errorf("got %.0f bytes for each subscription, want at most 300", taken)
	}
	copied := testenv.AllocatedBytes(func() { s.Freeze() })
	if copied > topics*each {
		t.Errorf("Freeze allocated %d bytes, want at most one for each of %d subscriptions", copied, topics*each)
	}
}

// The snapshot encoding of a released state version must never change.
func TestEncodingOfVersion1(t *testing.T) {
	const want = "557aa9d5dccfaa5f55de4dfb92437b07921d0039a916c40e8fb1917db44f59f2"
	hash := sha256.New()
	someState(t).Freeze().Encode(1, func(part []byte) { hash.Write(part) })
	if got := hex.EncodeToString(hash.Sum(nil)); got != want {
		t.Errorf("got an encoding with SHA-256 %s, want %s", got, want)
	}
}

func TestEncodeInParts(t *testing.T) {
	s := someState(t)
	for i := range 5000 {
		s.Apply(sns.Moment{Now: start}, sns.Subscribe{
			Topic: key("a"), Subscription: sns.SubscriptionID{1, byte(i), byte(i >> 8)},
			Protocol: sns.SQS, Endpoint: fmt.Sprint("arn:aws:sqs:us-east-1:000000000000:many", i),
		})
	}
	var all []byte
	s.Freeze().Encode(0, func(part []byte) {
		if all = append(all, part...); len(part) > 80<<10 {
			t.Errorf("a part of %d bytes", len(part))
		}
	})
	if _, err := sns.Thaw(all, 0); err != nil || len(all) < 200<<10 {
		t.Errorf("%d bytes in all: %v", len(all), err)
	}
}
