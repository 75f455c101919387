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

// DeliverySettings say how endpoints are called, by whichever node leads. They convert to
// delivery.Rules. Apply only bounds the texts: what parsers of URLs, networks and certificates
// accept changes with the version of Go, so those run before a value is proposed.
type DeliverySettings struct {
	Timeout     time.Duration
	DenyPrivate bool
	Allow       string // networks, separated by commas
	Deny        string // likewise
	CA          string // certificates in PEM
	Proxy       string // URL
	Functions   string // NAME=URL, separated by commas
	SMTP        string // URL

	// A default and NAME=VALUE for each exception, separated by commas.
	FunctionTimeout, FunctionConcurrency string
}

// MaxSettingSize bounds the value of a setting.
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

// functionLimitRow describes a setting that is a default with exceptions for functions.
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

// showCA is what sha256sum says of the file.
func showCA(pem string) string {
	if pem == "" {
		return ""
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(pem)))
}
