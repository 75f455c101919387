package binding

import "strings"

// Table holds the URLs of the lambda setting by the name of their entry. An exact entry is NAME or ACCOUNT/NAME, with an
// optional :QUALIFIER. A pattern is * or ACCOUNT/*, and its URL may contain {name} and {account}.
type Table map[string]string

// Parse splits the lambda setting into its entries. It does not validate them.
func Parse(setting string) Table {
	t := Table{}
	for entry := range strings.SplitSeq(setting, ",") {
		if name, url, ok := strings.Cut(entry, "="); ok {
			t[name] = url
		}
	}
	return t
}

// Query names the function whose URL is wanted.
type Query struct {
	Account string
	Name    string // NAME or NAME:QUALIFIER
	Created bool   // CreateFunction has defined the function
	// Isolated is true if an entry must name the account to serve it: access is enforced, and the account is not the
	// cluster's own.
	Isolated bool
	// AnyQualifier lets a qualifier fall back to the URL of a created function too, as it did before that was created.
	AnyQualifier bool
}

// Match is the entry that serves a function.
type Match struct {
	Entry   string // name of the entry
	URL     string // with the placeholders of a pattern replaced
	Pattern bool
}

// Resolve returns the most specific entry that serves a function. Patterns serve only created functions. A qualifier
// without its own entry falls back to the function's URL, but not for a created function, because that URL runs the
// latest code.
func (t Table) Resolve(q Query) (Match, bool) {
	if m, ok := t.exact(q, q.Name); ok {
		return m, true
	}
	name, qualifier, qualified := strings.Cut(q.Name, ":")
	if q.Created && !q.AnyQualifier && qualified && qualifier != "$LATEST" {
		return Match{}, false
	}
	if m, ok := t.exact(q, name); ok || !q.Created {
		return m, ok
	}
	for _, entry := range []string{q.Account + "/*", "*"} {
		if url, ok := t[entry]; ok && (entry != "*" || !q.Isolated || strings.Contains(url, "{account}")) {
			return Match{entry, Expand(url, q.Account, name), true}, true
		}
	}
	return Match{}, false
}

func (t Table) exact(q Query, name string) (Match, bool) {
	if strings.ContainsAny(name, "/*") { // the name comes from an ARN, and must not select another account or a pattern
		return Match{}, false
	}
	for _, entry := range []string{q.Account + "/" + name, name} {
		if url, ok := t[entry]; ok && (entry != name || !q.Isolated) {
			return Match{Entry: entry, URL: url}, true
		}
	}
	return Match{}, false
}
