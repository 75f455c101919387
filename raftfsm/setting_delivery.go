package raftfsm

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// DeliverySettings configure how the leader calls endpoints. They are converted to delivery.Rules. Apply checks only
// the length and characters of the strings. URLs, networks and certificates are parsed before a value is proposed,
// because what those parsers accept changes with the Go version.
type DeliverySettings struct {
	Timeout     time.Duration
	DenyPrivate bool
	Allow       string // comma-separated networks that deliveries may reach
	Deny        string // comma-separated networks that deliveries must not reach
	CA          string // CA certificates in PEM format
	Proxy       string // URL of the HTTP proxy
	Functions   string // comma-separated NAME=URL pairs of Lambda functions
	SMTP        string // URL of the mail server

	// Each is a comma-separated list: a default value, and NAME=VALUE for each function that overrides it.
	FunctionTimeout, FunctionConcurrency string
}

// MaxSettingSize is the maximum length of a setting's value, in bytes.
const MaxSettingSize = 64 << 10

func deliverySettingsFields(f *fields.Walk, d DeliverySettings) DeliverySettings {
	d.Timeout = f.Duration(d.Timeout)
	d.DenyPrivate = f.Bool(d.DenyPrivate)
	d.Allow = f.Text(d.Allow)
	d.Deny = f.Text(d.Deny)
	d.CA = f.Text(d.CA)
	d.Proxy = f.Text(d.Proxy)
	d.Functions = f.Text(d.Functions)
	d.SMTP = f.Text(d.SMTP)
	if f.Since(5) {
		d.FunctionTimeout = f.Text(d.FunctionTimeout)
		d.FunctionConcurrency = f.Text(d.FunctionConcurrency)
	}
	return d
}

// deliveryTextRow describes a setting that is a URL, or a list of networks or URLs.
func deliveryTextRow(name string, show func(string) string, field func(*DeliverySettings) *string) settingRow {
	return settingRow{
		name:  name,
		since: 2,
		show:  show,
		get:   func(s *Settings) string { return *field(&s.Delivery) },
		set: func(s *Settings, v string) *SettingError {
			if !isPrintable(v, 0, MaxSettingSize) {
				return badValue(badText, strconv.Itoa(MaxSettingSize))
			}
			if strings.Contains(v, ":"+passwordMask+"@") {
				return badValue(maskedPassword)
			}
			*field(&s.Delivery) = v
			return nil
		},
	}
}

// functionLimitRow describes a setting that holds a default limit and per-function overrides.
func functionLimitRow(name string, field func(*DeliverySettings) *string) settingRow {
	row := deliveryTextRow(name, nil, field)
	row.since = 5
	return row
}

func setHTTPPolicy(s *Settings, v string) *SettingError {
	policy := sns.HTTPPolicy(v)
	if policy != sns.HTTPPolicyAWS && policy != sns.HTTPPolicyGuide {
		return badValue(badChoice, string(sns.HTTPPolicyAWS), string(sns.HTTPPolicyGuide))
	}
	s.HTTPPolicy = policy
	return nil
}

func setDenyPrivate(s *Settings, v string) *SettingError {
	if v != "true" && v != "false" {
		return badValue(badChoice, "true", "false")
	}
	s.Delivery.DenyPrivate = v == "true"
	return nil
}

func setCA(s *Settings, v string) *SettingError {
	if len(v) > MaxSettingSize {
		return badValue(settingTooLong, strconv.Itoa(MaxSettingSize))
	}
	s.Delivery.CA = v
	return nil
}

// showCA returns the SHA-256 of the PEM file, so that operators can compare it with the output of sha256sum.
func showCA(pem string) string {
	if pem == "" {
		return ""
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(pem)))
}
