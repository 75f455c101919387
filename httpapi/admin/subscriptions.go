package admin

import (
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

const (
	noSuchTopic        = "there is no such topic"
	noSuchSubscription = "there is no such subscription"
)

// Subscription is an element of TopicSubscriptions.
type Subscription struct {
	ARN      string `json:"arn"`
	Protocol string `json:"protocol"`
	Endpoint string `json:"endpoint"`
	Owner    string `json:"owner"`
	Pending  bool   `json:"pending"`

	PendingReason string  `json:"pending_reason,omitempty"`
	Token         string  `json:"token,omitempty"` // confirmation token of a pending subscription
	Paused        bool    `json:"paused,omitempty"`
	Silent        bool    `json:"silent,omitempty"` // the EndingPoint of its ReplayPolicy has passed
	Jobs          int     `json:"jobs,omitempty"`
	Failures      uint32  `json:"failures,omitempty"` // retryable failures since the last success
	LastFailure   Failure `json:"last_failure,omitzero"`
	Problem       string  `json:"problem,omitempty"` // why its function is not invoked

	SubscriptionSettings
}

// Failure describes a failed delivery attempt.
type Failure struct {
	AtMS   int64  `json:"at_ms"`  // Unix milliseconds
	Status uint16 `json:"status"` // HTTP or SMTP status code; 0 if there was no response
	Detail string `json:"detail"` // the error, or the beginning of the response
}

// Paused is the response to pausing or resuming a subscription.
type Paused struct {
	Paused bool `json:"paused"`
}

func (s *server) newSubscription(show *redactor, settings *raftfsm.Settings, listed sns.ListedSubscription) Subscription {
	key := sns.SubscriptionKey{Topic: listed.Topic, ID: listed.Subscription}
	d, found := s.Node.Deliveries(key) // the subscription may have been deleted since it was listed
	sub := Subscription{
		ARN: show.arn(key), Protocol: listed.Protocol.String(),
		Endpoint: sns.MaskedEndpoint(listed.Protocol, listed.Endpoint), Owner: listed.Owner, Pending: listed.Pending,
		Token: d.Token, Paused: d.Paused, Silent: d.Silent, Jobs: d.Jobs, Failures: d.Failures, LastFailure: show.failure(key.Topic, d.LastFailure),
		SubscriptionSettings: s.subscriptionSettings(key), Problem: s.invocationProblem(key, listed.Protocol, listed.Endpoint),
	}
	if found && listed.Pending {
		sub.PendingReason = pendingReason(settings, listed.Protocol, &d)
	}
	return sub
}

// pendingReason explains why a subscription is still unconfirmed.
func pendingReason(settings *raftfsm.Settings, p sns.Protocol, d *sns.Deliveries) string {
	switch noRelay := (p == sns.Email || p == sns.EmailJSON) && settings.Delivery.SMTP == ""; {
	case noRelay && d.Jobs > 0:
		return "no SMTP relay is configured: set smtp, and the next attempt will send the confirmation"
	case noRelay:
		return "no SMTP relay is configured: set smtp, then subscribe again"
	case d.Token == "":
		return "the subscription has no valid confirmation token: subscribe again"
	case d.Jobs > 0 && d.Paused:
		return "the confirmation has not been sent because the subscription is paused"
	case d.Jobs > 0 && d.ConfirmationFailed:
		return "delivery of the confirmation failed and will be retried"
	case d.Jobs > 0:
		return "a confirmation is waiting to be sent"
	case d.ConfirmationFailed:
		return "the confirmation could not be delivered: fix the endpoint, then subscribe again"
	case !d.ConfirmationTried:
		return "no confirmation was sent: subscribe again"
	}
	return "the confirmation link has not been opened; subscribe again to send a new link"
}

// IsSubscriptionARN reports whether a text has the form of a subscription's ARN, or of the alias
// that a caller without access to it sees.
func IsSubscriptionARN(text string) bool {
	arn, ok := arns.Parse(text)
	_, id, _ := strings.Cut(arn.Resource, ":")
	_, isID := sns.ParseSubscriptionID(strings.TrimPrefix(id, aliasPrefix))
	return ok && arn.Service == "sns" && isID
}

// keyOf parses a subscription ARN or a topic ARN. For a topic, the ID of the returned key is zero.
func (s *server) keyOf(text string) (sns.SubscriptionKey, error) {
	arn, ok := arns.Parse(text)
	name, suffix, hasID := strings.Cut(arn.Resource, ":")
	id, isID := s.parseSubscriptionID(suffix)
	if !ok || arn.Service != "sns" || name == "" || hasID && !isID {
		return sns.SubscriptionKey{}, fmt.Errorf("invalid ARN %q: expected a topic or subscription ARN", text)
	}
	if region := s.Node.Settings().Region; arn.Region != region {
		return sns.SubscriptionKey{}, fmt.Errorf("invalid ARN %q: the region of this cluster is %s", text, region)
	}
	return sns.SubscriptionKey{Topic: sns.TopicKey{Account: arn.Account, Name: name}, ID: id}, nil
}

type subscriptionHandler func(http.ResponseWriter, *http.Request, sns.SubscriptionKey)

// ofSubscription wraps the handler of a route below /subscriptions/{arn}. It requires the node to be ready, because
// otherwise the node may not know the region, which is needed to check the ARN.
func (s *server) ofSubscription(handle subscriptionHandler) http.HandlerFunc {
	return s.whenReady(func(w http.ResponseWriter, r *http.Request) {
		arn := r.PathValue("arn")
		switch key, err := s.keyOf(arn); {
		case !IsSubscriptionARN(arn):
			s.refuse(w, http.StatusBadRequest, fmt.Sprintf("invalid ARN %q: expected a subscription ARN", arn))
		case err != nil:
			s.refuse(w, http.StatusBadRequest, err.Error())
		case isInternal(key.Topic) && s.sourceOf(key) == "":
			s.refuse(w, http.StatusNotFound, noSuch(key))
		default:
			handle(w, r, key)
		}
	})
}

// setPaused returns a handler that pauses or resumes the deliveries of a subscription.
func (s *server) setPaused(paused bool) subscriptionHandler {
	return func(w http.ResponseWriter, r *http.Request, key sns.SubscriptionKey) {
		if _, index, ok := s.do(w, r, sns.PauseSubscription{Subscription: key, Paused: paused}); ok {
			s.Logger.Info("subscription changed", "subscription", r.PathValue("arn"), "paused", paused, "index", index)
			s.respond(w, Paused{Paused: paused})
		}
	}
}

// Resumed is the response to POST /subscriptions/resume.
type Resumed struct {
	Subscriptions int `json:"subscriptions"` // includes event source mappings
}

func (s *server) resumeAll(w http.ResponseWriter, r *http.Request) {
	resumed, err := s.Node.ResumeAll(r.Context())
	if resumed > 0 {
		s.Logger.Info("subscriptions resumed", "subscriptions", resumed)
	}
	if err != nil {
		s.refuse(w, http.StatusServiceUnavailable, fmt.Sprintf("%d resumed; repeat the request to resume the rest: %v", resumed, err))
		return
	}
	s.respond(w, Resumed{Subscriptions: resumed})
}
