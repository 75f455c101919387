package raftfsm

import (
	"fmt"

	"holdfast.internal/internal/pure/binding"
)

// SettingError reports an invalid value for a setting. Its fields are the same on every replica. The text that Error
// builds from them is not part of the replicated outcome.
type SettingError struct {
	Name   string
	Value  string
	Reason SettingReason
	Args   []string
}

// SettingReason names the rule that a value breaks. These strings are stored, so they must never change.
type SettingReason string

const (
	settingUnknown       SettingReason = "SettingUnknown"
	settingFixed         SettingReason = "SettingFixed"
	versionFollows       SettingReason = "VersionFollows"
	settingEmpty         SettingReason = "SettingEmpty"
	settingNeedsTestMode SettingReason = "SettingNeedsTestMode"
	badClusterID         SettingReason = "BadClusterID"
	badAccount           SettingReason = "BadAccount"
	badRegion            SettingReason = "BadRegion"
	badURL               SettingReason = "BadURL"
	badFilterLimit       SettingReason = "BadFilterLimit"
	badPolicyMode        SettingReason = "BadPolicyMode"
	badInFlightLimit     SettingReason = "BadInFlightLimit"
	badDuration          SettingReason = "BadDuration"
	badMinute            SettingReason = "BadMinute"
	badSources           SettingReason = "BadSources"
	badChoice            SettingReason = "BadChoice"
	badText              SettingReason = "BadText"
	settingTooLong       SettingReason = "SettingTooLong"
	maskedPassword       SettingReason = "MaskedPassword"
	badVersion           SettingReason = "BadVersion"
	versionHeld          SettingReason = "VersionHeld"
	badVersionLimit      SettingReason = "BadVersionLimit"
	badKeyCount          SettingReason = "BadKeyCount"
	repeatedKeyID        SettingReason = "RepeatedKeyID"
	keysOutOfOrder       SettingReason = "KeysOutOfOrder"
	badSigningKey        SettingReason = "BadSigningKey"
	regionInUse          SettingReason = "RegionInUse"
	accountInUse         SettingReason = "AccountInUse"
	resourcesInUse       SettingReason = "ResourcesInUse"
	otherCluster         SettingReason = "OtherCluster"
)

// settingWords holds the error text for each reason, with a %s for each argument.
var settingWords = map[SettingReason]string{
	settingUnknown:       "there is no such setting",
	settingFixed:         "it cannot be changed after the cluster is bootstrapped",
	versionFollows:       "it is raised automatically when every member supports a newer version, up to state-version-limit",
	settingEmpty:         "it cannot be empty",
	settingNeedsTestMode: "it can be changed only in test mode; AWS uses 5 minutes",
	badClusterID:         "expected 1 to 64 printable characters",
	badAccount:           "expected an account ID of 12 digits",
	badRegion:            "expected a region of 1 to 32 lowercase letters, digits and hyphens",
	badURL:               "expected an http or https URL with a host and without a query or fragment",
	badFilterLimit:       "expected a number from 0 to 1000000, where 0 means no limit",
	badPolicyMode:        "expected open or enforce",
	badInFlightLimit:     "expected a number from 1 to 1000000",
	badDuration:          "expected a duration from %s to %s in whole milliseconds, such as 60s",
	badMinute:            "expected 60s, or in test mode a number of seconds that divides 60",
	badSources:           "expected sources that begin with aws., separated by commas and without wildcards, such as aws.s3,aws.ec2",
	badChoice:            "expected %s or %s",
	badText:              "expected at most %s ASCII characters without spaces; separate list items with commas",
	settingTooLong:       "expected at most %s bytes",
	maskedPassword:       "the password is masked with asterisks; specify the real password",
	badVersion:           "this release supports versions 1 to %s",
	versionHeld:          "state-version-limit holds it at %s",
	badVersionLimit:      "expected the current state version (%s) or higher, or 0 for no limit",
	badKeyCount:          "expected 1 to %s keys",
	repeatedKeyID:        "two keys have the same ID",
	keysOutOfOrder:       "the oldest key must come first",
	badSigningKey:        "expected an RSA key with a certificate",
	regionInUse:          "queues already exist, and their policies refer to region %s",
	accountInUse:         "queues or topics already exist in account %s, and clients would not find them under another account",
	resourcesInUse:       "%s already exist, and their ARNs would change",
	otherCluster:         "the cluster ID is %s",
	binding.Exists:       "the function already has another URL",
	binding.Missing:      "the function has no URL",
}

func (e *SettingError) Error() string {
	text := fmt.Sprintf("setting %s cannot be %q", e.Name, maskMalformed(e.Value))
	if since := settingSince(e.Name); e.Reason == settingUnknown && since > 0 {
		return fmt.Sprintf("%s: it needs state version %d; upgrade all members, and set state-version-limit to 0 if it is set", text, since)
	}
	words, ok := settingWords[e.Reason]
	if !ok {
		return text
	}
	args := make([]any, len(e.Args))
	for i, arg := range e.Args {
		args[i] = arg
	}
	return text + ": " + fmt.Sprintf(words, args...)
}

func refuseSetting(name, value string, reason SettingReason, args ...string) *SettingError {
	return &SettingError{Name: name, Value: value, Reason: reason, Args: args}
}

// badValue returns a SettingError without Name and Value, which the caller fills in.
func badValue(reason SettingReason, args ...string) *SettingError {
	return &SettingError{Reason: reason, Args: args}
}
