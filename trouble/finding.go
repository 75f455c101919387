package trouble

import "slices"

// Finding describes one detected problem.
type Finding struct {
	Kind     string   `json:"kind"`
	Severity Severity `json:"severity"`
	Subject  Subject  `json:"subject"`
	// SinceMS is when the problem began, in cluster time. If OrEarlier is set, the start is unknown, and SinceMS is
	// only a time at which the problem already existed.
	SinceMS   int64  `json:"since_ms"`
	OrEarlier bool   `json:"or_earlier"`
	Text      string `json:"text"`
	Command   string `json:"command"` // suggested one-line POSIX shell command; empty if there is none
}

// Severity ranks findings, from current failures down to configuration advice.
type Severity string

// The severities, worst first.
const (
	Critical Severity = "critical" // requests fail, or messages were or are about to be lost
	Warning  Severity = "warning"  // an operator should investigate
	Advice   Severity = "advice"   // the configuration is likely to cause problems
)

func (s Severity) compare(other Severity) int {
	order := []Severity{Critical, Warning, Advice}
	return slices.Index(order, s) - slices.Index(order, other)
}

// Subject is what a finding is about.
type Subject struct {
	Type    SubjectType `json:"type"`
	Account string      `json:"account,omitempty"` // empty for a cluster or node
	Name    string      `json:"name"`
}

// SubjectType is the kind of resource that a finding is about. A Problem may use types other than the constants below.
type SubjectType string

// The types of subjects.
const (
	ClusterSubject SubjectType = "cluster"
	NodeSubject    SubjectType = "node"
	AccountSubject SubjectType = "account" // Subject.Name is the account ID
	QueueSubject   SubjectType = "queue"
	TopicSubject   SubjectType = "topic"
	PolicySubject  SubjectType = "policy" // an identity policy; inline policies are named USER/POLICY
)

func (s Subject) String() string {
	if s.Account == "" || s.Type == AccountSubject {
		return string(s.Type) + " " + s.Name
	}
	return string(s.Type) + " " + s.Account + "/" + s.Name
}

// kind identifies a rule by its index in kinds. The constants are ordered by severity, worst first.
type kind int

const (
	masterKeyFileUnusable kind = iota
	notReady
	dataDamaged
	sendsHeld
	certificateExpired
	damaged
	lost
	deliveriesLost
	replaySkipped
	expired
	expiring
	quotaReached
	topicKeptOut
	subscribedQueueGone
	targetDenied
	targetGone
	legacyPolicyMayDeny

	memberDown
	memberBehind
	standbyLagging
	diskLow
	signingLoad
	certificateExpiring
	memberNotEncrypted
	masterKeysDiffer
	backupFailing
	resourceRejected
	policyMistake
	trustsAnySubject
	denyNotApplied
	breakerOpen
	subscriptionPaused
	targetFailing
	targetPaused
	deliveriesDiscarded
	deliveriesDeduplicated
	smsNotSent
	noSuchBus
	deadLetterQueueGone
	quotaNear
	paused
	parkedGroups
	unread
	poison
	inFlightLimit
	late
	moveTaskFailed
	deadLetters

	shortVisibility
	shortDeadLetterRetention
	fewReceives
	sizeLimit
	notEncrypted
	notExamined
	legacyPolicy
	adminPortUnencrypted
	noPublicURL
	noDeadLetterQueue
	noSubscriptionDeadLetterQueue
	noTargetDeadLetterQueue
	placeholderRole
)

type rule struct {
	name     string
	severity Severity
}

var kinds = [...]rule{
	masterKeyFileUnusable: {"master-key-file-unusable", Critical},
	notReady:              {"not-ready", Critical},
	dataDamaged:           {"data-damaged", Critical},
	sendsHeld:             {"sends-held", Critical},
	certificateExpired:    {"certificate-expired", Critical},
	damaged:               {"damaged", Critical},
	lost:                  {"lost", Critical},
	deliveriesLost:        {"deliveries-lost", Critical},
	replaySkipped:         {"replay-skipped", Critical},
	expired:               {"expired", Critical},
	expiring:              {"expiring", Critical},
	quotaReached:          {"storage-quota-reached", Critical},
	topicKeptOut:          {"topic-kept-out", Critical},
	subscribedQueueGone:   {"subscribed-queue-gone", Critical},
	targetDenied:          {"target-denied", Critical},
	targetGone:            {"target-gone", Critical},
	legacyPolicyMayDeny:   {"legacy-policy-may-deny", Critical},

	memberDown:             {"member-down", Warning},
	memberBehind:           {"member-behind", Warning},
	standbyLagging:         {"standby-lagging", Warning},
	diskLow:                {"disk-low", Warning},
	signingLoad:            {"signing-load", Warning},
	certificateExpiring:    {"certificate-expiring", Warning},
	memberNotEncrypted:     {"member-not-encrypted", Warning},
	masterKeysDiffer:       {"master-keys-differ", Warning},
	backupFailing:          {"backup-failing", Warning},
	resourceRejected:       {"resource-rejected", Warning},
	policyMistake:          {"policy-cannot-match", Warning},
	trustsAnySubject:       {"role-trusts-any-subject", Warning},
	denyNotApplied:         {"deny-not-applied", Warning},
	breakerOpen:            {"circuit-breaker-open", Warning},
	subscriptionPaused:     {"subscription-paused", Warning},
	targetFailing:          {"target-failing", Warning},
	targetPaused:           {"target-paused", Warning},
	deliveriesDiscarded:    {"deliveries-discarded", Warning},
	deliveriesDeduplicated: {"deliveries-deduplicated", Warning},
	smsNotSent:             {"sms-not-sent", Warning},
	noSuchBus:              {"no-such-bus", Warning},
	deadLetterQueueGone:    {"dead-letter-queue-gone", Warning},
	quotaNear:              {"storage-quota-near", Warning},
	paused:                 {"paused", Warning},
	parkedGroups:           {"parked-groups", Warning},
	unread:                 {"unread", Warning},
	poison:                 {"poison", Warning},
	inFlightLimit:          {"in-flight-limit", Warning},
	late:                   {"late", Warning},
	moveTaskFailed:         {"move-task-failed", Warning},
	deadLetters:            {"dead-letters", Warning},

	shortVisibility:               {"short-visibility", Advice},
	shortDeadLetterRetention:      {"short-dead-letter-retention", Advice},
	fewReceives:                   {"few-receives", Advice},
	sizeLimit:                     {"size-limit", Advice},
	notEncrypted:                  {"not-encrypted", Advice},
	notExamined:                   {"not-examined", Advice},
	legacyPolicy:                  {"legacy-policy", Advice},
	adminPortUnencrypted:          {"admin-port-unencrypted", Advice},
	noPublicURL:                   {"no-public-url", Advice},
	noDeadLetterQueue:             {"no-dead-letter-queue", Advice},
	noSubscriptionDeadLetterQueue: {"no-subscription-dead-letter-queue", Advice},
	noTargetDeadLetterQueue:       {"no-target-dead-letter-queue", Advice},
	placeholderRole:               {"placeholder-role", Advice},
}
