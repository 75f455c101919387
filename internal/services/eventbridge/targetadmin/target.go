package targetadmin

import (
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Inspector determines the health of targets. It serves one request and is not safe for concurrent use.
type Inspector struct {
	Scope      arns.Scope
	now        sqs.Time
	authorizer invocation.Authorizer
	policies   *policy.Cache
}

// NewInspector returns an Inspector that uses the given settings and time throughout.
func NewInspector(settings raftfsm.Settings, now sqs.Time) *Inspector {
	return &Inspector{Scope: settings.ARNs(), now: now, policies: policy.NewCache()}
}

// Condition describes the health and delivery state of a target.
type Condition struct {
	targetfacts.Target
	subscriptionARN string
	lastFailure     sns.Failure
}

// Inspect returns the condition of target t. topic is the internal topic that delivers to t.
func (in *Inspector) Inspect(v raftfsm.View, topic sns.TopicKey, t target.Target) Condition {
	id := sns.SubscriptionID(t.ID)
	key := sns.SubscriptionKey{Topic: topic, ID: id}
	d, subscribed := v.Topics().Deliveries(in.now, key)
	c := Condition{lastFailure: d.LastFailure, Target: targetfacts.Target{
		ID: id, SourceARN: t.SourceARN, ARN: t.ARN, DeadLetterARN: t.DeadLetterARN, RoleARN: t.RoleARN,
		Subscribed: subscribed, Paused: d.Paused, Pending: d.Jobs, Failures: d.Failures,
		Gone: !in.exists(v, t.ARN), DeadLetterGone: t.DeadLetterARN != "" && !in.exists(v, t.DeadLetterARN),
	}}
	switch to := target.ParseDestination(t.ARN); {
	case to.Kind == target.Function:
		c.Gone = c.Gone || !in.inspectFunction(v, t.Invoker(topic.Account), t.ARN, &c)
	case t.RoleARN != "":
		if denial := v.RoleDenial(in.now, &t); denial != "" {
			c.DeniedARN, c.AccessDenial = t.ARN, denial+". Change the role or its policies, or give the target another role."
		}
	case t.CheckPolicy && to.Kind == target.Queue && !c.Gone:
		c.Denied = !v.AllowsRule(in.policies, in.now, topic, t.SourceARN, sqs.QueueKey{Account: to.Account, Name: to.Name})
	default:
		c.Denial = in.denial(v, t.Sender(), t.ARN)
	}
	if from, ok := v.Topics().Invoker(in.Scope, key); ok && c.Pending > 0 && c.AccessDenial == "" {
		if _, endpoint := v.Topics().Outbox(key).Endpoint(); endpoint != t.ARN { // a former function
			in.inspectFunction(v, from, endpoint, &c)
		}
	}
	c.AccessDenied = c.AccessDenial != "" && v.Settings().Access == raftfsm.PoliciesEnforce
	c.DeadLetterDenial = in.denial(v, t.Sender(), t.DeadLetterARN)
	if subscribed {
		c.subscriptionARN = in.Scope.Topic(topic) + ":" + id.String()
	}
	return c
}

// inspectFunction notes in c whether from may invoke a function, and reports whether the function has a URL.
func (in *Inspector) inspectFunction(v raftfsm.View, from target.Invoker, arn string, c *Condition) (hasURL bool) {
	d := invocation.DirectoryOf(v)
	if !new(d.Find(from, arn)).HasURL() {
		return false
	}
	if denial := in.authorizer.Invoke(v, in.now, from, new(d.Enforcing().Find(from, arn))); denial.Denied() {
		c.DeniedARN, c.AccessDenial = arn, denial.String()
	}
	return true
}

func (in *Inspector) denial(v raftfsm.View, from target.Sender, arn string) target.Denial {
	switch to := target.ParseDestination(arn); to.Kind {
	case target.Queue:
		return v.Denial(in.now, from, fsm.ResourceID{Type: fsm.Queue, Account: to.Account, Name: to.Name})
	case target.Topic:
		return v.Denial(in.now, from, fsm.ResourceID{Type: fsm.Topic, Account: to.Account, Name: to.Name})
	}
	return target.NotDenied // buses have no policies
}

func (in *Inspector) exists(v raftfsm.View, arn string) (exists bool) {
	to := target.ParseDestination(arn)
	switch key := (arns.Key{Account: to.Account, Name: to.Name}); to.Kind {
	case target.Queue:
		exists = v.Queues().Has(key)
	case target.Topic:
		exists = v.Topics().Has(key)
	case target.Bus:
		_, exists = events.LookupBus(v, key)
	case target.Function:
		exists = true // that depends on the invoker, so inspectFunction decides
	}
	return exists && to.Region == in.Scope.Region
}

// Target describes the target of a rule or schedule in an admin API response.
type Target struct {
	// Subscription identifies the target in the admin API's subscription routes. A schedule has a subscription only
	// while it has pending deliveries or dead letters, or is paused.
	Subscription  string `json:"subscription,omitempty"`
	ARN           string `json:"arn"`
	DeadLetterARN string `json:"dead_letter_arn,omitempty"`
	Problem       string `json:"problem,omitempty"` // why every delivery fails

	RoleARN string `json:"role_arn,omitempty"`
	// RoleIsPlaceholder means that no such role existed when the target was written, so deliveries do not use it.
	// RoleARN is then omitted for a schedule, unless the list's prefix is its full name.
	RoleIsPlaceholder bool `json:"role_is_placeholder,omitempty"`

	Paused      bool     `json:"paused"`
	Pending     int      `json:"pending"` // number of pending deliveries
	LastFailure *Failure `json:"last_failure,omitempty"`
}

// CallsFormerFunction reports whether deliveries are still pending for a function that an update has since replaced as
// the target.
func (t Target) CallsFormerFunction() bool {
	return t.Pending > 0 && target.ParseDestination(t.ARN).Kind != target.Function
}

// Failure describes a failed function invocation.
type Failure struct {
	AtMS   int64  `json:"at_ms"`
	Status uint16 `json:"status"` // HTTP status, or 0 if there was no response
	Detail string `json:"detail"`
}

func (f *Failure) String() string {
	if f.Status == 0 {
		return f.Detail
	}
	return strings.TrimSpace(strconv.Itoa(int(f.Status)) + " " + f.Detail)
}

// Describe converts c to an API response. The caller of r must be allowed to read the target's rule or schedule.
func (c *Condition) Describe(port adminapi.Port, r *http.Request) Target {
	t := Target{Subscription: c.subscriptionARN, ARN: c.ARN, DeadLetterARN: c.DeadLetterARN, Paused: c.Paused, Pending: c.Pending}
	t.RoleARN = c.RoleARN
	switch {
	case c.Gone:
		t.Problem = "the target does not exist"
	case c.AccessDenied:
		t.Problem = c.AccessDenial
	case c.Denied:
		t.Problem = "the queue's policy does not allow the rule"
	case c.Denial == target.Denied:
		t.Problem = "the target's policy has an explicit Deny"
	}
	if f := c.lastFailure; f.At != 0 {
		if source := trouble.SubjectOfSource(c.SourceARN); f.Detail != "" && !port.Allows(r, adminapi.EventReaders(source)) {
			f.Detail = adminapi.WithheldDetail(source)
		}
		t.LastFailure = &Failure{int64(f.At), f.Status, f.Detail}
	}
	return t
}

// MayRead reports whether the caller may read a resource's details, and not just its name.
func MayRead(port adminapi.Port, r *http.Request, resource trouble.Subject) bool {
	return port.Allows(r, adminapi.Readers(adminapi.Fixed(resource)))
}

// Redrivable is a target that may have dead letters in a queue.
type Redrivable struct {
	SourceARN    string `json:"source_arn"` // ARN of the rule or schedule
	Subscription string `json:"subscription"`
	ARN          string `json:"arn"`
}

// MaxRedrivable is the largest number of targets that are listed for one dead-letter queue.
const MaxRedrivable = 100
