package raftfsm

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/unicode15"
)

// NamedSetting is a setting as operators see it.
type NamedSetting struct{ Name, Value string }

// List returns all settings except the keys, in a fixed order and with passwords masked. Each setting has the name of
// the command-line flag that gives its initial value.
func (s Settings) List() []NamedSetting {
	list := make([]NamedSetting, 0, len(settingRows))
	for _, row := range settingRows {
		list = append(list, row.shown(&s))
	}
	return list
}

// Differs reports whether the named setting has a different value in other, even if only a password differs.
func (s Settings) Differs(other Settings, name string) bool {
	return slices.ContainsFunc(settingRows, func(row settingRow) bool {
		return row.name == name && row.get(&s) != row.get(&other)
	})
}

// IsChangeable reports whether the named setting exists and can be changed with Set.
func IsChangeable(name string) bool {
	return slices.ContainsFunc(settingRows, func(row settingRow) bool { return row.name == name && row.set != nil })
}

// settingSince returns the state version that introduced a setting, or 0 if it is unknown or has always existed.
func settingSince(name string) uint32 {
	for _, row := range settingRows {
		if row.name == name {
			return row.since
		}
	}
	return 0
}

// Set changes one setting by name. It returns a *SettingError, and changes nothing, if the setting is unknown or fixed,
// or if the value is invalid. Durations use Go syntax ("60s").
func (s *Settings) Set(name, value string) error {
	for _, row := range settingRows {
		if row.name != name || row.since > s.Version {
			continue
		}
		if name == "state-version" {
			return refuseSetting(name, value, versionFollows)
		}
		if row.set == nil {
			return refuseSetting(name, value, settingFixed)
		}
		if bad := row.set(s, value); bad != nil {
			return refuseSetting(name, value, bad.Reason, bad.Args...)
		}
		return nil
	}
	return refuseSetting(name, value, settingUnknown)
}

// Validate checks every value; its error is a *SettingError.
func (s *Settings) Validate() error {
	scratch := *s
	for _, row := range settingRows {
		value := row.get(s)
		if row.set == nil || row.name == dedupWindowName && s.Rules.DedupWindow == DefaultSettings().Rules.DedupWindow {
			continue
		}
		if bad := row.set(&scratch, value); bad != nil {
			return refuseSetting(row.name, value, bad.Reason, bad.Args...)
		}
	}
	if !isPrintable(s.ClusterID, 1, 64) {
		return refuseSetting("cluster-id", s.ClusterID, badClusterID)
	}
	if s.Version < 1 || s.Version > StateVersion {
		version := formatVersion(s.Version)
		return refuseSetting("state-version", version, badVersion, strconv.Itoa(StateVersion))
	}
	if err := scratch.SetMinute(cmp.Or(s.Minute, time.Minute)); err != nil {
		return err
	}
	return validateKeys(s.HandleKeys)
}

// SetMinute sets Minute for a new cluster; its error is a *SettingError. It accepts whole seconds
// only, because the Query protocol has no finer timestamps.
func (s *Settings) SetMinute(d time.Duration) error {
	if d != time.Minute && (!s.TestMode || d <= 0 || d%time.Second != 0 || time.Minute%d != 0) {
		return refuseSetting("test-minute", formatDuration(d), badMinute)
	}
	s.Minute = d
	return nil
}

func validateKeys(keys []HandleKey) error {
	count := strconv.Itoa(len(keys))
	if len(keys) < 1 || len(keys) > maxHandleKeys {
		return refuseSetting("handle-keys", count, badKeyCount, strconv.Itoa(maxHandleKeys))
	}
	var seen [256]bool
	for i, k := range keys {
		if seen[k.ID] {
			return refuseSetting("handle-keys", count, repeatedKeyID)
		}
		if i > 0 && k.From < keys[i-1].From {
			return refuseSetting("handle-keys", count, keysOutOfOrder)
		}
		seen[k.ID] = true
	}
	return nil
}

// settingRow describes one setting. Its set function reports an invalid value with badValue, and is nil if the setting
// cannot be changed.
type settingRow struct {
	name  string
	since uint32 // state version that introduced the setting
	get   func(*Settings) string
	set   func(s *Settings, value string) *SettingError
	show  func(value string) string // formats the value for display; nil shows it unchanged
}

func (row settingRow) shown(s *Settings) NamedSetting {
	if row.show == nil {
		return NamedSetting{row.name, row.get(s)}
	}
	return NamedSetting{row.name, row.show(row.get(s))}
}

const dedupWindowName = "test-dedup-window"

// settingRows lists all settings that are visible to operators.
var settingRows = []settingRow{
	{
		name: "cluster-id",
		get:  func(s *Settings) string { return s.ClusterID },
	},
	{
		name: "state-version",
		get:  func(s *Settings) string { return formatVersion(s.Version) },
	},
	{
		name:  "state-version-limit",
		since: 2,
		get:   func(s *Settings) string { return formatVersion(s.VersionLimit) },
		set:   setVersionLimit,
	},
	{
		name: "test-mode",
		get:  func(s *Settings) string { return strconv.FormatBool(s.TestMode) },
	},
	{
		name: "account",
		get:  func(s *Settings) string { return s.Account },
		set:  setAccount,
	},
	{
		name: "region",
		get:  func(s *Settings) string { return s.Region },
		set:  setRegion,
	},
	{
		name: "partition",
		get:  func(s *Settings) string { return s.Partition.String() },
	},
	{
		name: "public-url",
		get:  func(s *Settings) string { return s.PublicURL },
		set:  func(s *Settings, v string) *SettingError { return setURL(&s.PublicURL, v) },
	},
	{
		name:  "console-url",
		since: 4,
		get:   func(s *Settings) string { return s.ConsoleURL },
		set:   func(s *Settings, v string) *SettingError { return setURL(&s.ConsoleURL, v) },
	},
	{
		name: "sns-url",
		get:  func(s *Settings) string { return s.SNSURL },
		set:  setSNSURL,
	},
	{
		name: "sns-cert-url",
		get:  func(s *Settings) string { return s.SNSCertURL },
		set:  func(s *Settings, v string) *SettingError { return setURL(&s.SNSCertURL, v) },
	},
	{
		name:  "sns-queue-signatures",
		since: unsignedVersion,
		get:   queueSignatures,
		set:   setQueueSignatures,
	},
	{
		name: "sns-filter-limit",
		get:  func(s *Settings) string { return strconv.Itoa(s.FilterLimit) },
		set:  setFilterLimit,
	},
	{
		name:  "sns-http-policy",
		since: 2,
		get:   func(s *Settings) string { return string(s.HTTPPolicy) },
		set:   setHTTPPolicy,
	},
	{
		name:  "sns-http-timeout",
		since: 2,
		get:   func(s *Settings) string { return formatDuration(s.Delivery.Timeout) },
		set: func(s *Settings, v string) *SettingError {
			return setDuration(&s.Delivery.Timeout, v, 100*time.Millisecond, 15*time.Minute)
		},
	},
	{
		name:  "sns-ca",
		since: 2,
		get:   func(s *Settings) string { return s.Delivery.CA },
		set:   setCA,
		show:  showCA,
	},
	{
		name:  "sns-deny-private",
		since: 2,
		get:   func(s *Settings) string { return strconv.FormatBool(s.Delivery.DenyPrivate) },
		set:   setDenyPrivate,
	},
	deliveryTextRow("sns-allow", nil, func(d *DeliverySettings) *string { return &d.Allow }),
	deliveryTextRow("sns-deny", nil, func(d *DeliverySettings) *string { return &d.Deny }),
	deliveryTextRow("sns-proxy", maskURL, func(d *DeliverySettings) *string { return &d.Proxy }),
	deliveryTextRow("lambda", maskURLs, func(d *DeliverySettings) *string { return &d.Functions }),
	functionLimitRow("lambda-timeout", func(d *DeliverySettings) *string { return &d.FunctionTimeout }),
	functionLimitRow("lambda-concurrency", func(d *DeliverySettings) *string { return &d.FunctionConcurrency }),
	deliveryTextRow("smtp", maskURL, func(d *DeliverySettings) *string { return &d.SMTP }),
	{
		name: "queue-policies",
		get:  func(s *Settings) string { return string(s.QueuePolicies) },
		set:  func(s *Settings, v string) *SettingError { return setPolicyMode(&s.QueuePolicies, v) },
	},
	{
		name:  "access",
		since: 3,
		get:   func(s *Settings) string { return string(s.Access) },
		set:   func(s *Settings, v string) *SettingError { return setPolicyMode(&s.Access, v) },
	},
	{
		name: "inflight-limit",
		get:  func(s *Settings) string { return strconv.Itoa(s.Rules.InFlightLimit) },
		set:  setInFlightLimit,
	},
	{
		name: "purge-wait",
		get:  func(s *Settings) string { return formatDuration(s.Rules.PurgeWait) },
		set: func(s *Settings, v string) *SettingError {
			return setDuration(&s.Rules.PurgeWait, v, 0, time.Hour)
		},
	},
	{
		name: "delete-wait",
		get:  func(s *Settings) string { return formatDuration(s.Rules.DeleteWait) },
		set: func(s *Settings, v string) *SettingError {
			return setDuration(&s.Rules.DeleteWait, v, 0, time.Hour)
		},
	},
	{
		name:  "send-retry-window",
		since: SendRetryVersion,
		get:   func(s *Settings) string { return formatDuration(s.Rules.SendRetryWindow) },
		set: func(s *Settings, v string) *SettingError {
			return setDuration(&s.Rules.SendRetryWindow, v, 0, time.Hour)
		},
	},
	{
		name:  "relayed-sources",
		since: 6,
		get:   func(s *Settings) string { return s.RelayedSources },
		set:   setRelayedSources,
	},
	{
		name: dedupWindowName,
		get:  func(s *Settings) string { return formatDuration(s.Rules.DedupWindow) },
		set:  setDedupWindow,
	},
	{
		name: "test-minute",
		get:  func(s *Settings) string { return formatDuration(cmp.Or(s.Minute, time.Minute)) },
	},
}

func setVersionLimit(s *Settings, v string) *SettingError {
	n, err := strconv.ParseUint(v, 10, 32)
	if err != nil || n != 0 && uint32(n) < s.Version {
		return badValue(badVersionLimit, formatVersion(s.Version))
	}
	s.VersionLimit = uint32(n)
	return nil
}

func setAccount(s *Settings, v string) *SettingError {
	if !arns.IsAccountID(v) {
		return badValue(badAccount)
	}
	s.Account = v
	return nil
}

func setRegion(s *Settings, v string) *SettingError {
	const allowed = "abcdefghijklmnopqrstuvwxyz0123456789-"
	if len(v) < 1 || len(v) > 32 || strings.Trim(v, allowed) != "" {
		return badValue(badRegion)
	}
	s.Region = v
	return nil
}

func setURL(url *string, v string) *SettingError {
	v = strings.TrimRight(v, "/")
	host, isHTTP := strings.CutPrefix(v, "http://")
	if !isHTTP {
		host, isHTTP = strings.CutPrefix(v, "https://")
	}
	ok := isHTTP && isPrintable(host, 1, 512) && host[0] != '/' && !strings.ContainsAny(host, "?#@\"<>\\")
	if v != "" && !ok {
		return badValue(badURL)
	}
	*url = v
	return nil
}

// setSNSURL rejects an empty value, because SNS messages always contain links and this URL is their fallback.
func setSNSURL(s *Settings, v string) *SettingError {
	if strings.Trim(v, "/") == "" {
		return badValue(settingEmpty)
	}
	return setURL(&s.SNSURL, v)
}

func queueSignatures(s *Settings) string {
	if s.UnsignedInQueues {
		return "off"
	}
	return "on"
}

func setQueueSignatures(s *Settings, v string) *SettingError {
	switch unicode15.ToLower(v) {
	case "on", "true", "yes", "1":
		s.UnsignedInQueues = false
	case "off", "false", "no", "0":
		s.UnsignedInQueues = true
	default:
		return badValue(badChoice, "on", "off")
	}
	return nil
}

func setFilterLimit(s *Settings, v string) *SettingError {
	n, err := strconv.Atoi(v)
	if err != nil || n < 0 || n > 1_000_000 {
		return badValue(badFilterLimit)
	}
	s.FilterLimit = n
	return nil
}

func setPolicyMode(setting *PolicyMode, v string) *SettingError {
	mode := PolicyMode(v)
	if mode != PoliciesOpen && mode != PoliciesEnforce {
		return badValue(badPolicyMode)
	}
	*setting = mode
	return nil
}

func setInFlightLimit(s *Settings, v string) *SettingError {
	n, err := strconv.Atoi(v)
	if err != nil || n < 1 || n > 1_000_000 {
		return badValue(badInFlightLimit)
	}
	s.Rules.InFlightLimit = n
	return nil
}

func setDedupWindow(s *Settings, v string) *SettingError {
	if !s.TestMode {
		return badValue(settingNeedsTestMode)
	}
	return setDuration(&s.Rules.DedupWindow, v, 100*time.Millisecond, time.Hour)
}

func setDuration(d *time.Duration, v string, least, most time.Duration) *SettingError {
	parsed, err := time.ParseDuration(v)
	if err != nil || parsed < least || parsed > most || parsed%time.Millisecond != 0 {
		return badValue(badDuration, formatDuration(least), formatDuration(most))
	}
	*d = parsed
	return nil
}

// formatDuration formats a whole number of seconds in seconds: 60s, not 1m0s.
func formatDuration(d time.Duration) string {
	if d%time.Second == 0 {
		return strconv.FormatInt(int64(d/time.Second), 10) + "s"
	}
	return d.String()
}

// isPrintable reports whether s is printable ASCII without spaces, with a length in [least, most].
func isPrintable(s string, least, most int) bool {
	notGraphic := func(c rune) bool { return c <= ' ' || c > '~' }
	return len(s) >= least && len(s) <= most && !strings.ContainsFunc(s, notGraphic)
}
