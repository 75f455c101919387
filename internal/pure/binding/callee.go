package binding

import (
	"strings"
	"time"
)

// Callee is a function to invoke, with what the replicated state says about it.
type Callee struct {
	Query
	Timeout  time.Duration // of a created function
	Reserved int           // the reserved concurrency of a created function, if that is positive
}

// SplitEntry splits the name of an entry into its account, which may be empty, and NAME, NAME:QUALIFIER or *.
func SplitEntry(entry string) (account, name string) {
	if account, name, ok := strings.Cut(entry, "/"); ok {
		return account, name
	}
	return "", entry
}

// EntryOf returns the name of the first entry for an account in the given settings, or "" if there is none.
func EntryOf(account string, settings ...string) string {
	for entry := range strings.SplitSeq(strings.Join(settings, ","), ",") {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, account+"/") {
			return name
		}
	}
	return ""
}

// Expand replaces the placeholders in the URL of a pattern.
func Expand(url, account, name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(url, "{account}", account), "{name}", name)
}

// NeedsVersion reports whether any of the settings lambda, lambda-timeout and lambda-concurrency has an entry with an
// account, or a pattern. A leader of a release before Version cannot parse those, and would then deliver nothing.
func NeedsVersion(settings ...string) bool {
	for _, setting := range settings {
		for entry := range strings.SplitSeq(setting, ",") {
			if name, _, _ := strings.Cut(entry, "="); strings.ContainsAny(name, "/*") {
				return true
			}
		}
	}
	return false
}
