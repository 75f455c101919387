package raftfsm

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Settings are the replicated cluster settings: whatever affects the outcome of apply without being part of a command,
// and whatever must be the same under every leader. Form sets the initial values, and SetSetting changes them. A value
// obtained from a Machine must not be modified.
type Settings struct {
	ClusterID string         // generated at bootstrap; 1–64 printable characters
	Account   string         // default account, for requests that name none; 12 digits
	Region    string         // region in ARNs; lowercase letters, digits and hyphens
	Partition arns.Partition // partition in ARNs; fixed at bootstrap
	PublicURL string         // base of queue URLs; if empty, the address that the request was sent to
	SNSURL    string         // base of the URLs in SNS messages if PublicURL is empty; never empty itself
	// SNSCertURL is the base of the certificate URLs in SNS messages. If it is empty, the base of the other URLs is
	// used.
	SNSCertURL string
	ConsoleURL string // external URL of the admin port; if empty, CLI commands print no links
	Rules      sqs.Rules
	TestMode   bool // allows changing rules that are fixed in AWS
	// Minute is the length of a minute of the metric history, which only TestMode can shorten. It is
	// fixed when the cluster is bootstrapped.
	Minute time.Duration

	// QueuePolicies controls whether the access policies of queues are enforced.
	QueuePolicies PolicyMode
	// Access controls whether signatures are verified and requests are authorized. Enforcing it also enforces
	// QueuePolicies.
	Access PolicyMode

	FilterLimit int // maximum number of filter policies per topic; 0 means no limit

	// RelayedSources lists, separated by commas, the event sources of AWS services that PutEvents accepts.
	RelayedSources string

	// UnsignedInQueues omits the signature from the envelopes that topics deliver to subscribed queues.
	UnsignedInQueues bool

	HTTPPolicy sns.HTTPPolicy
	Delivery   DeliverySettings

	// HandleKeys sign receipt handles, oldest first. Old keys are kept, because handles outlive a key rotation.
	HandleKeys []HandleKey

	// SigningKeys sign SNS messages, oldest first. The first key is added with the first topic (see AddSigningKey).
	SigningKeys []SigningKey
	// SNSHosts is the history of the base URLs in SNS messages, oldest first.
	SNSHosts []SNSHosts

	// Standbys lists the members that are never promoted. Only membership changes alter it.
	Standbys standby.Names

	// Version is the active state version, from 1 to StateVersion.
	Version uint32
	// VersionLimit caps SetVersion, so that nodes of older releases can still be members. 0 means no limit.
	VersionLimit uint32
}

// ARNs returns the partition and region of the cluster's ARNs.
func (s Settings) ARNs() arns.Scope { return arns.Scope{Partition: s.Partition, Region: s.Region} }

// PolicyMode controls whether access policies are enforced.
type PolicyMode string

// The policy modes.
const (
	PoliciesOpen    PolicyMode = "open"    // policies are stored and returned, but not evaluated
	PoliciesEnforce PolicyMode = "enforce" // policies are evaluated as in AWS
)

// HandleKey is a key that signs receipt handles.
type HandleKey struct {
	ID   byte // identifies the key in a handle; unique within the cluster
	Key  [32]byte
	From sqs.Time // the key signs the handles of receives from this time on

	macs *sync.Pool // pool of *handleMAC; nil until a Machine publishes the settings
}

const maxHandleKeys = 16

// DefaultSettings returns the defaults of AWS, without a cluster ID or handle keys. Unlike in AWS, a queue can be
// recreated immediately after DeleteQueue, because tests do that.
func DefaultSettings() Settings {
	return Settings{
		Account:   "000000000000",
		Region:    "us-east-1",
		Partition: arns.Default,
		SNSURL:    "http://127.0.0.1:4566",
		Rules: sqs.Rules{
			InFlightLimit: 120_000,
			PurgeWait:     60 * time.Second,
			DedupWindow:   5 * time.Minute,
		},
		Minute:        time.Minute,
		QueuePolicies: PoliciesOpen,
		Access:        PoliciesOpen,
		HTTPPolicy:    sns.HTTPPolicyAWS,
		Delivery:      DeliverySettings{Timeout: 15 * time.Second, FunctionTimeout: "30s", FunctionConcurrency: "32"},
		Version:       StateVersion,
	}
}

// withDefaults returns s with defaults in the required fields that are empty.
func (s Settings) withDefaults() Settings {
	d := DefaultSettings()
	if s.Account == "" {
		s.Account = d.Account
	}
	if s.Region == "" {
		s.Region = d.Region
	}
	if s.SNSURL == "" {
		s.SNSURL = d.SNSURL
	}
	if s.Rules.InFlightLimit == 0 {
		s.Rules.InFlightLimit = d.Rules.InFlightLimit
	}
	if s.Rules.DedupWindow == 0 {
		s.Rules.DedupWindow = d.Rules.DedupWindow
	}
	if s.QueuePolicies == "" {
		s.QueuePolicies = d.QueuePolicies
	}
	s.Partition = cmp.Or(s.Partition, d.Partition)
	s.Minute = cmp.Or(s.Minute, d.Minute)
	s.Access = cmp.Or(s.Access, d.Access)
	s.HTTPPolicy = cmp.Or(s.HTTPPolicy, d.HTTPPolicy)
	s.Delivery.Timeout = cmp.Or(s.Delivery.Timeout, d.Delivery.Timeout)
	s.Delivery.FunctionTimeout = cmp.Or(s.Delivery.FunctionTimeout, d.Delivery.FunctionTimeout)
	s.Delivery.FunctionConcurrency = cmp.Or(s.Delivery.FunctionConcurrency, d.Delivery.FunctionConcurrency)
	if s.Version == 0 {
		s.Version = d.Version
	}
	return s
}

func (s *Settings) topicRules() sns.Rules {
	return sns.Rules{DedupWindow: s.Rules.DedupWindow, FilterLimit: s.FilterLimit, HTTPPolicy: s.HTTPPolicy}
}

func settingsFields(f *fields.Walk, s Settings) Settings {
	versionFields(f, cmp.Or(s.Version, StateVersion))
	s.ClusterID = f.Text(s.ClusterID)
	s.Account = f.Text(s.Account)
	s.Region = f.Text(s.Region)
	s.PublicURL = f.Text(s.PublicURL)
	s.SNSURL = f.Text(s.SNSURL)
	s.SNSCertURL = f.Text(s.SNSCertURL)
	s.Rules.InFlightLimit = f.Int(s.Rules.InFlightLimit)
	s.Rules.PurgeWait = f.Duration(s.Rules.PurgeWait)
	s.Rules.DeleteWait = f.Duration(s.Rules.DeleteWait)
	s.Rules.DedupWindow = f.Duration(s.Rules.DedupWindow)
	s.TestMode = f.Bool(s.TestMode)
	s.QueuePolicies = PolicyMode(f.Text(string(s.QueuePolicies)))
	s.FilterLimit = f.Int(s.FilterLimit)
	s.HandleKeys = fields.List(f, s.HandleKeys, maxHandleKeys, handleKeyFields)
	s.SigningKeys = fields.List(f, s.SigningKeys, maxSigningKeys, signingKeyFields)
	s.SNSHosts = fields.List(f, s.SNSHosts, maxSNSHosts, snsHostsFields)
	if f.Since(2) {
		s.HTTPPolicy = sns.HTTPPolicy(f.Text(string(s.HTTPPolicy)))
		s.Delivery = deliverySettingsFields(f, s.Delivery)
	}
	if f.Since(3) {
		s.Access = PolicyMode(f.Text(string(s.Access)))
	}
	if f.Since(4) {
		s.Rules.SendRetryWindow = f.Duration(s.Rules.SendRetryWindow)
		s.ConsoleURL = f.Text(s.ConsoleURL)
	}
	if f.Since(5) {
		s.Partition = arns.Partition(f.Text(string(s.Partition)))
		s.Minute = f.Duration(s.Minute)
	}
	if f.Since(6) {
		s.RelayedSources = f.Text(s.RelayedSources)
		s.UnsignedInQueues = f.Bool(s.UnsignedInQueues)
		s.Standbys = standby.Names(f.Text(string(s.Standbys)))
	}
	s.Version = cmp.Or(f.U32(s.Version), f.Version) // a Form without a version gets the version it was encoded in
	if s.Version != f.Version {
		f.Fail(cmp.Or(checkVersion(s.Version), errState))
	}
	if f.Since(2) {
		s.VersionLimit = f.U32(s.VersionLimit)
	}
	return s
}

func handleKeyFields(f *fields.Walk, k HandleKey) HandleKey {
	k.ID = f.Byte(k.ID)
	f.Fixed(k.Key[:])
	k.From = fields.Time(f, k.From)
	return k
}

func formFields(f *fields.Walk, c Form) Form {
	c.ClusterID = f.Text(c.ClusterID)
	c.Settings = settingsFields(f, c.Settings)
	return c
}

func tickFields[P Tick | ThrottledTick](_ *fields.Walk, c P) P { return c }

func setSettingFields(f *fields.Walk, c SetSetting) SetSetting {
	c.Name = f.Text(c.Name)
	c.Value = f.Text(c.Value)
	return c
}

// published returns a copy of s with its keys prepared for concurrent use.
func (s Settings) published() *Settings {
	s = s.withDefaults() // a snapshot of an older version lacks some settings
	s.HandleKeys = slices.Clone(s.HandleKeys)
	for i := range s.HandleKeys {
		k := &s.HandleKeys[i]
		if k.macs == nil {
			k.macs = newMACPool(k.Key)
		}
	}
	s.SigningKeys = slices.Clone(s.SigningKeys)
	for i := range s.SigningKeys {
		k := &s.SigningKeys[i]
		if k.signer == nil {
			k.signer, _ = k.parse() // validated when the key was added; without a signer, sign fails
			k.name = k.CertificateName()
		}
	}
	return &s
}
