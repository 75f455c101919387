package admin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

// MaxRedriveRate is the highest rate, in messages per second, that a subscription redrive accepts.
const MaxRedriveRate = 10_000

// SubscriptionRedrive is the optional request body of POST /subscriptions/{arn}/redrive.
type SubscriptionRedrive struct {
	Rate int `json:"rate,omitempty"` // messages per second; 0 means unlimited
	// Former, if set, is the ARN of a removed subscription of the topic whose dead letters are redriven instead.
	Former string `json:"former,omitempty"`
}

// Committed is the response to starting or canceling a redrive.
type Committed struct {
	Index uint64 `json:"index"` // index of the committed log entry
}

// RedriveProgress is the response to GET /subscriptions/{arn}/redrive. It describes the latest redrive of the
// subscription's dead letters.
type RedriveProgress struct {
	// Applied is the node's applied log index. If it is below the index returned when a redrive was started, the
	// response may describe an earlier redrive.
	Applied   uint64 `json:"applied"`
	StartedMS int64  `json:"started_ms"` // 0 if no redrive was ever started
	Running   bool   `json:"running"`
	Paused    bool   `json:"paused"` // the redrive is running but waits for its subscription to be resumed
	Cancelled bool   `json:"cancelled"`
	Rate      int    `json:"rate"`
	Moved     uint64 `json:"moved"`
	Skipped   uint64 `json:"skipped"` // dead letters that could not be moved, for example because they were in flight
	Foreign   uint64 `json:"foreign"` // messages that belong to another subscription, or to none
	Failure   string `json:"failure,omitempty"`
}

func (s *server) getSubscriptionRedrive(w http.ResponseWriter, _ *http.Request, key sns.SubscriptionKey) {
	var p RedriveProgress
	if groups := s.Node.Status().Groups; len(groups) > 0 {
		p.Applied = groups[0].Applied // read first, so that the progress below is at least as recent
	}
	d, ok := s.Node.Deliveries(key)
	if !ok {
		s.refuse(w, http.StatusNotFound, noSuch(key))
		return
	}
	p.StartedMS, p.Running, p.Rate = int64(d.Redrive.StartedAt), d.Redrive.Running, d.Redrive.Rate
	p.Moved, p.Skipped, p.Foreign = d.Redrive.Moved, d.Redrive.Skipped, d.Redrive.Foreign
	p.Paused, p.Cancelled = p.Running && d.Paused, d.Redrive.Cancelled
	if d.Redrive.Failure != 0 {
		p.Failure = d.Redrive.Failure.String()
	}
	s.respond(w, p)
}

func (s *server) postSubscriptionRedrive(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
	var wanted SubscriptionRedrive
	decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRedriveSize))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&wanted); err != nil && !errors.Is(err, io.EOF) {
		s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid request body: %v", err))
		return
	}
	if wanted.Rate < 0 || wanted.Rate > MaxRedriveRate {
		s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid rate %d: expected 1 to %d", wanted.Rate, MaxRedriveRate))
		return
	}
	start := sns.StartRedrive{Subscription: key, Rate: wanted.Rate}
	if wanted.Former != "" {
		if !callerOf(r).isOperator() { // no proof that the ID belonged to this topic or that the caller may read the queue
			requestOf(r).refuse(refusef(http.StatusForbidden, "a redrive from a former subscription requires the root key or a token with scope admin"))
			return
		}
		former, err := s.keyOf(wanted.Former)
		if err != nil || former.Topic != key.Topic || !IsSubscriptionARN(wanted.Former) {
			s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid former subscription %q: expected the ARN of a former subscription of the same topic", wanted.Former))
			return
		}
		start.Former = former.ID
	}
	command, err := s.permitSubscriptionRedrive(r, start)
	if err != nil {
		requestOf(r).refuse(err)
		return
	}
	if _, index, ok := s.do(w, r, command); ok {
		s.Logger.Info("redrive started", "subscription", r.PathValue("arn"), "former", wanted.Former, "rate", wanted.Rate, "index", index)
		s.respond(w, Committed{Index: index})
	}
}

// targetRedriveVersion is the state version that introduced sns.StartTargetRedrive.
const targetRedriveVersion = 6

// permitSubscriptionRedrive authorizes a redrive and returns the command that starts it. Unlike the endpoint of a
// subscription, the destination of a rule or schedule target can change, so a user needs the same permissions as for
// redriving a queue to a custom destination.
func (s *server) permitSubscriptionRedrive(r *http.Request, start sns.StartRedrive) (raftfsm.Command, error) {
	c := callerOf(r)
	if c.isOperator() || !isInternal(start.Subscription.Topic) {
		return start, nil
	}
	t := s.findTarget(start.Subscription)
	if t.DeadLetterARN != "" { // without a dead-letter queue the command fails anyway
		if err := s.permitUser(r, c, destinationOf(t.DeadLetterARN), adminapi.ActionAdmin, actionReceive); err != nil {
			return nil, err
		}
		if err := cmp.Or(s.permitDestination(r, c, t.ARN), s.permitRole(r, c, t)); err != nil {
			return nil, err
		}
	}
	if s.Node.Settings().Version < targetRedriveVersion {
		return start, nil
	}
	return sns.StartTargetRedrive{Start: start, ARN: t.ARN, DeadLetterARN: t.DeadLetterARN}, nil
}

var sendActions = map[target.Kind]string{target.Queue: "sqs:SendMessage", target.Topic: "sns:Publish", target.Bus: "events:PutEvents"}

// permitDestination checks that the user may administer a target's destination, and that the user's own policies do not
// deny sending to it. The destination's resource policy is not checked for sending here: it applies to each delivery,
// whose sender is the rule or schedule.
func (s *server) permitDestination(r *http.Request, c caller, arn string) error {
	kind := target.ParseDestination(arn).Kind
	if kind == target.Function { // functions are not resources of the admin port
		settings := s.Node.Settings()
		for _, function := range awsapi.FunctionARNs(&settings, c.user.Account, arn) {
			if err := s.rejectDenied(r, c, "lambda:InvokeFunction", &policy.Resource{ARN: function, Account: c.user.Account}); err != nil {
				return err
			}
		}
		return nil
	}
	to := destinationOf(arn)
	resource, err := s.resource(to)
	if err != nil {
		return err
	}
	withoutPolicy := *resource
	withoutPolicy.Policy = nil
	return cmp.Or(s.permitUser(r, c, to, adminapi.ActionAdmin), s.rejectDenied(r, c, sendActions[kind], &withoutPolicy))
}

// permitRole checks that the user may pass the role of a bound target, which a redrive makes the service assume.
func (s *server) permitRole(r *http.Request, c caller, t target.Target) error {
	const action = "iam:PassRole"
	if t.RoleARN == "" || s.Node.Settings().Access != raftfsm.PoliciesEnforce {
		return nil
	}
	role := &policy.Resource{ARN: t.RoleARN, Account: c.user.Account}
	if stored := c.state.RoleByARN(t.RoleARN); stored != nil {
		role.Tags = policy.Tags(stored.Tags)
	}
	if v := s.decide(c.user, action, role, append(awsapi.PassRoleKeys(t.SourceARN), s.requestFacts(r, c)...)); !v.Allowed() {
		return refusef(http.StatusForbidden, "%s", s.explain(c.user, action, role, v))
	}
	return nil
}

// destinationOf returns the queue, topic or bus that an ARN of a target names.
func destinationOf(arn string) adminapi.Target {
	if d := target.ParseDestination(arn); d.Kind == target.Bus {
		return adminapi.Target{Type: trouble.BusSubject, Account: d.Account, Name: d.Name}
	}
	return arnTarget(arn)
}

func (s *server) deleteSubscriptionRedrive(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
	if _, index, ok := s.do(w, r, sns.StopRedrive{Subscription: key}); ok {
		s.Logger.Info("redrive canceled", "subscription", r.PathValue("arn"), "index", index)
		s.respond(w, Committed{Index: index})
	}
}
