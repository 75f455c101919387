package raftfsm

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Settings are the replicated settings: all that changes the outcome of apply
// and is not a command's own, and what every leader must do alike.
// Form seeds them, SetSetting changes them. A value
// that came from a Machine must not be changed.
type Settings struct {
	ClusterID string         // minted when the cluster formed; 1–64 printable characters
	Account   string         // of requests that name none; 12 digits
	Region    string         // in ARNs; lower case letters, digits, hyphens
	Partition arns.Partition // in ARNs; fixed when the cluster forms
	PublicURL string         // that queue URLs begin with; empty: what the request came to
	SNSURL    string         // that URLs in SNS messages begin with while PublicURL is empty; never empty itself
	// SNSCertURL is what the URLs of certificates in SNS messages begin with; empty:
	// as the other URLs.
	SNSCertURL string
	ConsoleURL string // where people reach the admin port; empty: commands print no links
	Rules      sqs.Rules
	TestMode   bool // the rules that AWS has fixed may be changed
	// Minute is the length of a minute of the metric history, which only TestMode can shorten. It is
	// fixed when the cluster is bootstrapped.
	Minute time.Duration

	// QueuePolicies says whether the access policies of queues are enforced.
	QueuePolicies PolicyMode
	// Access says whether signatures are verified and requests decided. To enforce it
	// enforces QueuePolicies too.
	Access PolicyMode

	FilterLimit int // filter policies per topic; 0: no limit

	HTTPPolicy sns.HTTPPolicy
	Delivery   DeliverySettings

	// HandleKeys sign receipt handles, oldest first. Old ones stay, for
	// handles outlive a change of keys.
	HandleKeys []HandleKey

	// SigningKeys sign SNS messages, oldest first. There is none before the first
	// topic (AddSigningKey).
	SigningKeys []SigningKey
	// SNSHosts is what the URLs in SNS messages began with, oldest first.
	SNSHosts []SNSHosts

	// Version is that of the state's behaviour, 1–StateVersion.
	Version uint32
	// VersionLimit holds SetVersion back, so that older programs can still be members; 0: no limit.
	VersionLimit uint32
}

// ARNs is the scope of the cluster's ARNs.
func (s Settings) ARNs() arns.Scope { return arns.Scope{Partition: s.Partition, Region: s.Region} }

// PolicyMode is a way to treat access policies.
type PolicyMode string

// The ways to treat access policies.
const (
	PoliciesOpen    PolicyMode = "open"    // stored and returned, but not evaluated
	PoliciesEnforce PolicyMode = "enforce" // evaluated as AWS does
)

// HandleKey is a key for receipt handles.
type HandleKey struct {
	ID   byte // in the handle; each key of a cluster has another
	Key  [32]byte
	From sqs.Time // receives from this time on are signed with it

	macs *sync.Pool // of *handleMAC; nil in a value that no Machine has seen
}

const maxHandleKeys = 16

// DefaultSettings are those of AWS, without a cluster id, and with neither
// handle keys nor the wait after DeleteQueue: tests create their queues anew.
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

// withDefaults fills what is empty and must not be.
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
	s.Version = cmp.Or(f.U32(s.Version), f.Version) // of a Form without one: its writer's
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

// published is a copy of s whose keys are ready to be used by many.
func (s Settings) published() *Settings {
	s = s.withDefaults() // of the settings that a snapshot of an older version lacks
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
			k.signer, _ = k.parse() // it was checked when it came; without it nothing is signed
			k.name = k.CertificateName()
		}
	}
	return &s
}
