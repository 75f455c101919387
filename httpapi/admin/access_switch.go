package admin

import (
	"context"
	"net/http"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/trouble/targetfacts"
	"holdfast.internal/raftfsm"
)

// AccessSetting is the name of the setting that controls whether requests are authenticated and authorized.
const AccessSetting = "access"

// AccessEffects is the response to GET /settings/access/effects: what setting access to enforce would change.
type AccessEffects struct {
	Enforced   bool              `json:"enforced"`  // access is already enforced, so nothing would change
	Obstacles  []string          `json:"obstacles"` // reasons why the change would be rejected
	Deliveries []StoppedDelivery `json:"stopped_deliveries"`
	Accounts   []string          `json:"accounts_without_keys"`
	Policies   []string          `json:"queues_with_policies"`         // each as ACCOUNT/NAME
	Disabled   []string          `json:"disabled_resources,omitempty"` // ARNs of resources that would be disabled

	// Denied lists, each as "ARN to ARN: cause", the deliveries that a policy or a role would stop.
	Denied []string `json:"denied_deliveries,omitempty"`
	// TargetsIncomplete means that there are too many rules or schedules to check them all for Denied.
	TargetsIncomplete bool `json:"targets_incomplete,omitempty"`
}

// StoppedDelivery is a delivery route that enforcing access would stop, because its target queue has no policy.
type StoppedDelivery struct {
	Subscription string `json:"subscription"`   // subscription ARN
	Queue        string `json:"queue"`          // ACCOUNT/NAME
	DeadLetters  bool   `json:"dead_letters"`   // Queue is the subscription's dead-letter queue
	Rule         string `json:"rule,omitempty"` // rule ARN, if the subscription is an EventBridge rule's target
}

func (s *server) getAccessEffects(w http.ResponseWriter, r *http.Request) {
	effects, err := s.accessEffects(r.Context())
	if err != nil {
		s.refuseCondition(w, err)
		return
	}
	if !effects.Enforced {
		s.addDenied(&effects)
	}
	s.respond(w, effects)
}

// addDenied uses the health check's facts, which are read in steps, because there may be a million schedules.
func (s *server) addDenied(effects *AccessEffects) {
	facts := s.stateFacts(s.Node.Now())
	for _, part := range s.parts {
		if part.Denied != nil {
			effects.Denied = append(effects.Denied, part.Denied(&facts)...)
		}
	}
	for _, g := range facts.Targets {
		effects.TargetsIncomplete = effects.TargetsIncomplete || g.Incomplete
		for i := range g.Targets {
			if t := &g.Targets[i]; t.InUse() {
				effects.Denied = append(effects.Denied, wouldBeDenied(t)...)
			}
		}
	}
}

func wouldBeDenied(t *targetfacts.Target) (lines []string) {
	if t.AccessDenial != "" {
		lines = append(lines, adminapi.DeniedDelivery(t.SourceARN, t.DeniedARN, t.AccessDenial))
	}
	if t.Denial == target.Unenforced {
		lines = append(lines, adminapi.DeniedDelivery(t.SourceARN, t.ARN, "the target's policy explicitly denies the service"))
	}
	if t.DeadLetterDenial == target.Unenforced {
		lines = append(lines, adminapi.DeniedDelivery(t.SourceARN, t.DeadLetterARN, "the dead-letter queue's policy explicitly denies the service"))
	}
	return lines
}

func (s *server) accessEffects(ctx context.Context) (AccessEffects, error) {
	found, err := s.Node.Enforcement(ctx)
	if err != nil {
		return AccessEffects{}, err
	}
	settings := s.Node.Settings()
	effects := AccessEffects{
		Enforced: settings.Access == raftfsm.PoliciesEnforce, Obstacles: append([]string{}, found.Obstacles...),
		Deliveries: []StoppedDelivery{}, Accounts: append([]string{}, found.Accounts...), Policies: []string{},
		Disabled: found.Disabled,
	}
	if !effects.Enforced && !s.Node.Identities().HasCallers() && s.RootKey.ID == "" {
		effects.Obstacles = append(effects.Obstacles, "there is no root key and no user, so every request would be rejected: start the nodes with --root-access-key, or run holdfast user add NAME")
	}
	for _, t := range found.Targets {
		arn := settings.ARNs().Topic(t.Subscription.Topic) + ":" + t.Subscription.ID.String()
		effects.Deliveries = append(effects.Deliveries, StoppedDelivery{arn, t.Queue.Account + "/" + t.Queue.Name, t.DeadLetters, t.Rule})
	}
	for _, queue := range found.Policies {
		effects.Policies = append(effects.Policies, queue.Account+"/"+queue.Name)
	}
	return effects, nil
}

// maySetAccess reports whether the access setting may be changed, and writes an error response if not. These checks
// depend on the nodes, so the state machine cannot make them.
func (s *server) maySetAccess(w http.ResponseWriter, r *http.Request, to raftfsm.PolicyMode) bool {
	var obstacles []string
	switch {
	case to == raftfsm.PoliciesOpen && s.NeverOpen:
		obstacles = []string{"this node listens on a non-loopback address and would reject every request: restart all nodes with --insecure first"}
	case to == raftfsm.PoliciesEnforce:
		effects, err := s.accessEffects(r.Context())
		if err != nil {
			s.refuseCondition(w, err)
			return false
		}
		obstacles = effects.Obstacles
	}
	if len(obstacles) > 0 {
		s.refuse(w, http.StatusConflict, "access cannot be set to "+string(to)+": "+strings.Join(obstacles, "; "))
	}
	return len(obstacles) == 0
}
