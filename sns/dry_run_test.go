package sns_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

// dryRunRig is a test fixture with one topic. It is also the Outlet, in which every queue except q0 exists.
type dryRunRig struct {
	t       *testing.T
	state   *sns.State
	topic   sns.TopicKey
	now     sns.Time
	reached map[sns.SubscriptionID]bool
}

func newDryRunRig(t *testing.T, name string, attributes ...sns.Attribute) *dryRunRig {
	r := &dryRunRig{t: t, state: sns.New(), topic: sns.TopicKey{Account: "000000000000", Name: name}, now: 1_700_000_000_000}
	r.do(sns.CreateTopic{Topic: r.topic, Attributes: attributes})
	return r
}

func (*dryRunRig) Store([]byte) uint64 { return 1 }

func (*dryRunRig) takes(queue sns.QueueARN) sns.Outcome {
	if queue.Name == "q0" {
		return sns.QueueGone
	}
	return sns.Delivered
}

func (r *dryRunRig) Deliver(c *sns.Copy) (sns.Outcome, int) {
	r.reached[c.Subscription] = r.takes(c.Queue) == sns.Delivered
	return r.takes(c.Queue), 0
}

func (r *dryRunRig) moment() sns.Moment {
	return sns.Moment{Now: r.now, Outlet: r, Version: sns.AccountsVersion, Rules: sns.Rules{DedupWindow: time.Minute}}
}

func (r *dryRunRig) do(c sns.Command) {
	r.t.Helper()
	if _, _, err := r.state.Apply(r.moment(), c); err != nil {
		r.t.Fatal(err)
	}
}

func (r *dryRunRig) subscribe(n byte, attributes ...sns.Attribute) {
	r.t.Helper()
	r.do(sns.Subscribe{
		Topic: r.topic, Subscription: sns.SubscriptionID{1, n}, Protocol: sns.SQS, Owner: r.topic.Account,
		Endpoint: fmt.Sprint("arn:aws:sqs:us-east-1:000000000000:q", n), Attributes: attributes,
	})
}

func filteredBy(scope sns.FilterScope, policy string) []sns.Attribute {
	return []sns.Attribute{{Name: sns.FilterPolicyScope, Value: scope.String()}, {Name: sns.FilterPolicyAttribute, Value: policy}}
}

// tryAndPublish checks that a dry run changes nothing, and that the real publish reaches the predicted queues.
func (r *dryRunRig) tryAndPublish(m sns.Message) []sns.Forecast {
	r.t.Helper()
	entry := sns.PublishEntry{GroupID: m.GroupID, DeduplicationID: m.DeduplicationID, Content: sns.AppendMessage(nil, &m)}
	before := r.state.Freeze().AppendTo(nil)
	dryRun, err := r.state.Try(r.moment(), sns.DryRunQuery{Topic: r.topic, Entry: entry, Limit: 100}, r.takes)
	if err != nil {
		r.t.Fatal(err)
	}
	forecasts := dryRun.Forecasts()
	if !bytes.Equal(before, r.state.Freeze().AppendTo(nil)) {
		r.t.Fatal("the trial changed the state")
	}
	r.reached = map[sns.SubscriptionID]bool{}
	r.do(sns.PublishBatch{Topic: r.topic, Entries: []sns.PublishEntry{entry}})
	for _, v := range forecasts {
		if v.Protocol == sns.SQS && r.reached[v.Subscription] != (v.Fate == sns.WouldArrive) {
			r.t.Fatalf("%s %v: the publish did not do as the trial said: %+v", m.Text, m.Attributes, v)
		}
	}
	return forecasts
}

func (r *dryRunRig) wantFates(m sns.Message, want ...sns.Fate) {
	r.t.Helper()
	if got := r.tryAndPublish(m); !slices.EqualFunc(got, want, func(v sns.Forecast, f sns.Fate) bool { return v.Fate == f }) {
		r.t.Errorf("got %+v, want the fates %v", got, want)
	}
}

func TestDryRunAgreesWithPublishes(t *testing.T) {
	seeds := testenv.Size[uint64](t, 12, 40, 2000)
	all := map[sns.Fate]uint64{}
	for seed := range seeds {
		g, r := generator{rand.New(rand.NewPCG(seed, 20)), seed%2 == 1}, newDryRunRig(t, "t")
		var policies []string
		for len(policies) < 25 {
			scope := sns.FilterScope(g.IntN(2))
			policy := g.policy(scope)
			if _, err := sns.ParseFilterPolicy(policy, scope); err == nil {
				r.subscribe(byte(len(policies)), append(filteredBy(scope, policy), sns.Attribute{Name: sns.RawMessageDelivery, Value: g.pick("true", "false")})...)
				policies = append(policies, policy)
			}
		}
		fates := map[sns.Fate]uint64{}
		for range 30 {
			for _, v := range r.tryAndPublish(g.publication()) {
				fates[v.Fate]++
				all[v.Fate]++
				checkFilterLines(t, policies[v.Subscription[1]], v)
			}
		}
		if c := r.state.Census()[0]; c.Filtered != fates[sns.WouldBeFiltered] || c.Failed != fates[sns.WouldFail] {
			t.Fatalf("seed %d: got %+v after the fates %v", seed, c.Counters, fates)
		}
	}
	if min(all[sns.WouldArrive], all[sns.WouldBeFiltered], all[sns.WouldFail]) < 100 {
		t.Errorf("what is generated is not worth comparing: %v", all)
	}
}

func (g generator) publication() sns.Message {
	m := sns.Message{Text: []byte(g.object(3)), Unfit: g.IntN(10) == 0}
	if g.IntN(4) == 0 {
		m.Texts = []sns.ProtocolText{{Protocol: sns.SQS, Text: []byte(g.pick(g.object(3), "no JSON"))}}
	}
	for _, a := range g.attributes() {
		m.Attributes = append(m.Attributes, sns.MessageAttribute{Name: a.Name, DataType: a.DataType, Value: []byte(a.Value)})
	}
	return m
}

// checkFilterLines checks that v.Lines add up to the policy, and that some line has an Objection exactly when the
// message is filtered out.
func checkFilterLines(t *testing.T, policy string, v sns.Forecast) {
	t.Helper()
	var joined []byte
	objects := false
	for _, line := range v.Lines {
		joined, objects = append(joined, line.Text...), objects || line.Objection != 0
	}
	var got, want bytes.Buffer
	json.Compact(&got, joined)
	json.Compact(&want, []byte(policy))
	if got.String() != want.String() || objects != (v.Filter == sns.FilteredOutMessageAttributes || v.Filter == sns.FilteredOutMessageBody) {
		t.Fatalf("policy %s: got %+v", policy, v)
	}
}

func TestDryRunNamesTheLines(t *testing.T) {
	const either = `{"a":[1],"$or":[{"b":[2]},{"c":[3]}]}`
	words := map[sns.Objection]string{sns.KeyMissing: "missing", sns.ValueDiffers: "is ", sns.ValuesApart: "apart ", sns.NotANumber: "string "}
	for _, c := range [][3]string{
		{`{"a":[1],"b":[2]}`, `{"a":1,"b":"2"}`, `"b": [2] string "2"`},
		{`{"a":[{"numeric":[">",3]}]}`, `{"a":"5"}`, `"a": [{"numeric":[">",3]}] string "5"`},
		{`{"a":[1,"x"]}`, `{"a":"5"}`, `"a": [1,"x"] is "5"`},
		{`{"a":[{"prefix":"x"}]}`, `{"a":"5"}`, `"a": [{"prefix":"x"}] is "5"`},
		{`{"a":[{"exists":false}]}`, `{"a":"5"}`, `"a": [{"exists":false}] is "5"`},
		{`{"a":{"b":[1]},"c":[{"exists":false}]}`, `{"b":1}`, `"b": [1] missing`},
		{`{"a":[{"exists":false}]}`, `{"a":[1,null,true,4]}`, `"a": [{"exists":false}] is 1, null, true, …`},
		{`{"a":[1],"a":[2]}`, `{"a":3}`, `"a": [2] is 3`},
		{`{"a":[1]}`, `{"a":"` + strings.Repeat("é", 61) + `"}`, `"a": [1] string "` + strings.Repeat("é", 60) + `…"`},
		{either, `{"a":1,"b":0}`, `"b": [2] is 0; "c": [3] missing`},
		{either, `{"a":0,"b":2}`, `"a": [1], is 0`},
		{`{"a":{"b":[1],"c":[2]},"d":[3]}`, `{"a":[{"b":1},{"c":2}],"d":3}`, `"b": [1], apart 1; "c": [2] apart 2`},
		{`{"a":{"b":[1],"c":[{"exists":false}]}}`, `{"a":[{"b":1,"c":2}]}`, `"c": [{"exists":false}] is 2`},
		{`{"a":{"b":[1],"c":[{"exists":false}]},"d":[3]}`, `{"a":[{"b":1},{"c":2}]}`, `"d": [3] missing`},
	} {
		r := newDryRunRig(t, "t")
		r.subscribe(1, filteredBy(sns.MessageBodyScope, c[0])...)
		var objections []string
		for _, line := range r.tryAndPublish(sns.Message{Text: []byte(c[1])})[0].Lines {
			if line.Objection != 0 {
				objections = append(objections, strings.TrimSpace(line.Text)+" "+words[line.Objection]+line.Found)
			}
		}
		if got := strings.Join(objections, "; "); got != c[2] {
			t.Errorf("%s on %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestDryRunOnAFIFOTopic(t *testing.T) {
	r := newDryRunRig(t, "t.fifo", archivePolicy(1), sns.Attribute{Name: sns.FifoTopic, Value: "true"})
	m, began := sns.Message{Text: []byte("m"), GroupID: "g", DeduplicationID: "d"}, r.now
	r.subscribe(1)
	r.wantFates(m, sns.WouldArrive)
	r.wantFates(m, sns.WouldBeDuplicate)
	r.now = r.now.Add(time.Hour)
	r.subscribe(2, replayPolicy(began, 0))
	r.subscribe(3, replayPolicy(began, began+1000))
	r.wantFates(m, sns.WouldArrive, sns.WouldWaitForReplay, sns.WouldBeWithheld)
}

func TestDryRunOnAnEndpoint(t *testing.T) {
	r, id, m := newDryRunRig(t, "t"), sns.SubscriptionID{1}, sns.Message{Text: []byte("m")}
	r.state.SetJobLimits(100, 2)
	r.do(sns.Subscribe{Topic: r.topic, Subscription: id, Protocol: sns.Lambda, Owner: r.topic.Account, Endpoint: "arn:aws:lambda:us-east-1:000000000000:function:f"})
	r.wantFates(m, sns.WouldArrive)
	r.do(sns.PauseSubscription{Subscription: sns.SubscriptionKey{Topic: r.topic, ID: id}, Paused: true})
	r.wantFates(m, sns.WouldWaitForResume)
	r.wantFates(m, sns.WouldFail)
	if c := r.state.JobCensus()[0]; c.Jobs != 2 || c.Failed != 1 {
		t.Errorf("got %+v, want two jobs and one failure", c)
	}
}
