package iam

import (
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/arns"
)

// Limits that match those of AWS (IAM user guide, "IAM and AWS STS quotas").
const (
	maxUsers          = 5_000 // users per account
	maxRoles          = 5_000 // roles per account
	maxPolicies       = 1_500 // policies per account
	maxKeys           = 2     // access keys per user
	maxAttached       = 20    // attached policies per user or role
	maxTags           = 50
	maxPolicySize     = 6_144   // characters in a managed policy, excluding white space
	maxInlineSize     = 2_048   // characters in all inline policies of a user, excluding white space
	maxRoleInlineSize = 10_240  // the same of a role
	maxTrustSize      = 4_096   // characters in a trust policy, excluding white space
	maxDocument       = 131_072 // characters in a policy document, including white space
	maxUserName       = 64
	maxPolicyName     = 128
	maxPath           = 512
	maxDescription    = 1_000
	maxTagKey         = 128
	maxTagValue       = 256
)

// Limits that have no counterpart in AWS.
const (
	maxAccountName = 64
	maxTokenID     = 64
	maxTokens      = 1_000
	minKeyID       = 3
	maxKeyID       = 128
	maxSecret      = 1_024 // length of a secret in its stored form

	// Apply parses the policies of a role, so their white space is limited too.
	maxRoleInlineBytes = 64 << 10
	maxTrustBytes      = 16 << 10
)

func overQuota(name string, limit int) *Error { return refuse(LimitExceeded, ReasonQuota, name, limit) }

// IsAccountID reports whether text is 12 digits.
func IsAccountID(text string) bool { return arns.IsAccountID(text) }

// IsKeyID reports whether id is a valid access key ID: it must be usable in an Authorization header, and must not look
// like an account ID.
func IsKeyID(id string) bool {
	return len(id) >= minKeyID && len(id) <= maxKeyID && isPrintable(id) && !strings.ContainsAny(id, "/,=") && !arns.IsAccountID(id)
}

func isPrintable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

func checkName(parameter, name string, most int) *Error {
	const allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+=,.@_-"
	if name == "" || len(name) > most || strings.Trim(name, allowed) != "" {
		return refuse(ValidationError, ReasonBadName, parameter, name, most)
	}
	return nil
}

func checkPath(path string) *Error {
	if len(path) > maxPath || !strings.HasPrefix(path, "/") || !strings.HasSuffix(path, "/") || !isPrintable(path) {
		return refuse(ValidationError, ReasonBadPath)
	}
	return nil
}

func checkLength(parameter, text string, least, most int) *Error {
	if n := utf8.RuneCountInString(text); n < least || n > most {
		return refuse(ValidationError, ReasonBadLength, parameter, least, most)
	}
	return nil
}

// documentSize returns the number of characters in a policy document, excluding white space as AWS does.
func documentSize(document string) (n int) {
	for _, r := range document {
		if !strings.ContainsRune(" \t\r\n", r) {
			n++
		}
	}
	return n
}
