package sns_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/sns"
)

func TestBranchesDoNotRepeatComparisons(t *testing.T) {
	condition := `{"equals-ignore-case":"` + strings.Repeat("É", 3000) + `"}`
	element := `{"s":"` + strings.Repeat("é", 3000) + `"`
	for last, want := range map[string]bool{`{"k":1}`: false, element + `,"k":1}`: true} {
		body := `{"a":1,"b":1,"c":1,"r":[` + strings.Repeat(element+"},", 170) + last + `]}`
		pattern := eventPattern(t, `{"r":{"s":[`+condition+`],"k":[1]},`+thousandBranches("[1]")+`}`)
		event := sns.NewPayload(nil, body)
		if matched, decided := pattern.Match(event); matched != want || !decided || event.Examined() > 20*len(body) {
			t.Errorf("pattern: matched %v, decided %v, examined %d bytes of %d", matched, decided, event.Examined(), len(body))
		}
		policy := filterPolicy(t, `{"r":{"s":[`+condition+`],"k":[1]},"$or":[`+numbered(37, `{"a":[1]}`)+`]}`)
		message := sns.NewPayload(nil, body)
		if matched := policy.Matches(message); matched != want || message.Examined() > 5*len(body) {
			t.Errorf("policy: matched %v, examined %d bytes of %d", matched, message.Examined(), len(body))
		}
	}
}

func TestLongListsAndWildcardsAreSearchedInLinearTime(t *testing.T) {
	values, as := `[`+numbered(20_000, `"x#x"`)+`]`, strings.Repeat("a", 100_000)
	for name, tt := range map[string]struct{ condition, value string }{
		"prefixes":          {`{"anything-but":{"prefix":[` + numbered(20_000, `"x#x"`) + `]}}`, values},
		"suffixes":          {`{"anything-but":{"suffix":[` + numbered(20_000, `"x#x"`) + `]}}`, values},
		"periodic wildcard": {`{"wildcard":"*` + as + `b*"}`, `"` + strings.Repeat(as, 10) + `"`},
		"broken period":     {`{"wildcard":"*` + as + `b*"}`, `"` + strings.Repeat(as[1:]+"b", 10) + `"`},
	} {
		m := sns.NewPayload(nil, `{"a":`+tt.value+`}`)
		if filterPolicy(t, `{"a":[`+tt.condition+`]}`).Matches(m) || m.Examined() > 40*len(tt.value) {
			t.Errorf("%s: matched, or examined %d bytes of %d", name, m.Examined(), len(tt.value))
		}
	}
}

func filterPolicy(t *testing.T, text string) *sns.FilterPolicy {
	t.Helper()
	p, err := sns.ParseFilterPolicy(text, sns.MessageBodyScope)
	if err != nil {
		t.Fatalf("%.200s: %v", text, err)
	}
	return p
}

// filteredPublish describes a publish to subscriptions that all have the same filter policy.
type filteredPublish struct {
	version       uint32
	subscriptions int
	policy        string
	message       sns.Message // the policy applies to the attributes if there are any, else to the body
	restarts      bool        // restore from a snapshot after each log entry
}

// start publishes the message to a new state.
func (p filteredPublish) start(t *testing.T, at sns.Moment) *sns.State {
	t.Helper()
	s, scope := sns.New(), sns.MessageBodyScope
	if len(p.message.Attributes) > 0 {
		scope = sns.MessageAttributesScope
	}
	topic := filteredTopic
	do := func(c sns.Command) {
		if _, _, err := s.Apply(at, c); err != nil {
			t.Fatal(err)
		}
	}
	do(sns.CreateTopic{Topic: topic})
	for i := range p.subscriptions {
		do(sns.Subscribe{
			Topic: topic, Subscription: sns.SubscriptionID{byte(i + 1)}, Protocol: sns.SQS, Owner: topic.Account,
			Endpoint:   fmt.Sprintf("arn:aws:sqs:us-east-1:000000000000:q%d", i),
			Attributes: []sns.Attribute{{Name: sns.FilterPolicyScope, Value: scope.String()}, {Name: sns.FilterPolicyAttribute, Value: p.policy}},
		})
	}
	do(publishOf(p.message))
	return s
}

var filteredTopic = sns.TopicKey{Account: "000000000000", Name: "t"}

func publishOf(m sns.Message) sns.PublishBatch {
	return sns.PublishBatch{Topic: filteredTopic, Single: true, Entries: []sns.PublishEntry{{Size: 1, Content: sns.AppendMessage(nil, &m)}}}
}

// copiesByEntry publishes the message, and returns how many copies each log entry delivers.
func (p filteredPublish) copiesByEntry(t *testing.T) (copies []int) {
	t.Helper()
	out := &counter{}
	at := sns.Moment{Now: 1, Version: p.version, Outlet: out}
	s := p.start(t, at)
	for {
		copies, out.copies = append(copies, out.copies), 0
		if _, due := s.NextTick(); !due {
			return copies
		}
		if p.restarts {
			var err error
			if s, err = sns.Thaw(s.Freeze().AppendTo(nil), 0); err != nil {
				t.Fatal(err)
			}
		}
		s.Tick(at)
	}
}

// Only the last value matches, and the others differ from it only in their last character. Each delivered copy
// therefore proves that all values were read, regardless of the steps charged.
func TestBytesThatFiltersReadInOneEntryAreBounded(t *testing.T) {
	const bound = 1 << 20
	text := strings.Repeat("é", 500)
	values := `[` + strings.Repeat(`"`+text+`0",`, 50) + `"` + text + `1"]`
	for name, message := range map[string]sns.Message{
		"body":       {Text: []byte(`{"a":` + values + `}`)},
		"attributes": {Text: []byte("x"), Attributes: []sns.MessageAttribute{{Name: "a", DataType: "String.Array", Value: []byte(values)}}},
	} {
		p := filteredPublish{version: 5, subscriptions: 100, message: message, policy: `{"a":[{"equals-ignore-case":"` + strings.ToUpper(text) + `1"}]}`}
		old := slices.Max(p.copiesByEntry(t)) * len(values)
		p.version = 6
		copies := p.copiesByEntry(t)
		if current := slices.Max(copies) * len(values); current > bound || old <= bound {
			t.Errorf("%s: one entry read %d bytes, and %d in state version 5; want %d between them", name, current, old, bound)
		}
		p.restarts = true
		if restarted := p.copiesByEntry(t); !slices.Equal(copies, restarted) {
			t.Errorf("%s: entries delivered %v, and %v with restarts", name, copies, restarted)
		}
	}
}

func TestEachTurnOfAFanOutPaysForParsing(t *testing.T) {
	body := `{"a":1,"b":"` + strings.Repeat("x", 1800<<10) + `"}` // parsing this body costs 900 steps
	for _, restarts := range []bool{false, true} {
		p := filteredPublish{version: 6, subscriptions: 102, policy: `{"a":[1]}`, message: sns.Message{Text: []byte(body)}, restarts: restarts}
		if got, want := p.copiesByEntry(t), []int{100, 1, 1}; !slices.Equal(got, want) {
			t.Errorf("restarts %v: entries delivered %v, want %v", restarts, got, want)
		}
	}
}

func TestFilterOverItsLimitDelivers(t *testing.T) {
	policy := `{"a":[{"anything-but":{"equals-ignore-case":[` + numbered(10_000, `"#"`) + `,"x"]}}]}`
	for _, tt := range []struct {
		version        uint32
		values, copies int
	}{{6, 1000, 0}, {6, 5000, 1}, {5, 5000, 0}} {
		body := `{"a":[` + numbered(tt.values, `"X"`) + `]}`
		p := filteredPublish{version: tt.version, subscriptions: 1, policy: policy, message: sns.Message{Text: []byte(body)}}
		if got := p.copiesByEntry(t); !slices.Equal(got, []int{tt.copies}) {
			t.Errorf("%+v: got %v copies", tt, got)
		}
	}
}

func TestMostAlternativesOnALongArrayStillFilter(t *testing.T) {
	for condition, value := range map[string]string{`{"numeric":["=",-1#]}`: "123456", `{"prefix":"b#"}`: `"a"`, `{"equals-ignore-case":"b#"}`: `"a"`} {
		body := `{"a":[` + numbered((256<<10-8)/(len(value)+1), value) + `]}`
		p := filteredPublish{version: 6, subscriptions: 1, policy: `{"a":[` + numbered(150, condition) + `]}`, message: sns.Message{Text: []byte(body)}}
		if got := p.copiesByEntry(t); !slices.Equal(got, []int{0}) {
			t.Errorf("%s: got %v copies", condition, got)
		}
	}
}

// fullQueues is a StorageQuotas that reports every queue as full, but no account.
type fullQueues struct{ sns.StorageQuotas }

func (fullQueues) AccountFull(string) (int, bool)            { return 0, false }
func (fullQueues) QueueFull(sns.TopicKey, sns.QueueARN) bool { return true }

func TestCheckingTheFiltersOfFullQueuesIsBounded(t *testing.T) {
	for _, tt := range []struct {
		version  uint32
		values   int
		rejected bool
	}{{6, 10_000, false}, {6, 60_000, true}, {5, 60_000, false}} {
		at := sns.Moment{Now: 1, Version: tt.version, Outlet: &counter{}, Quotas: fullQueues{}}
		s := filteredPublish{subscriptions: 20, policy: `{"a":["x"]}`, message: sns.Message{Text: []byte(`{"a":"x"}`)}}.start(t, at)
		_, _, err := s.Apply(at, publishOf(sns.Message{Text: []byte(`{"a":[` + numbered(tt.values, "1") + `]}`)}))
		if (err != nil) != tt.rejected || err != nil && err.Code != sns.OverLimit {
			t.Errorf("%+v: got %v", tt, err)
		}
	}
}
