// Package invocation finds the function that a subscription, target or event source mapping invokes, and decides whether
// it may. The leader's workers, the APIs and the admin port all use it, so that they agree. Apply must not, because what
// the URL parser accepts changes with the Go version.
package invocation

import (
	"strings"
	"sync/atomic"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/raftfsm"
)

// Directory holds the functions of one moment. It stays valid after the view that it was read from.
type Directory struct {
	Settings raftfsm.Settings
	Created  function.List
}

// DirectoryOf reads the directory in constant time.
func DirectoryOf(v raftfsm.View) *Directory { return &Directory{v.Settings(), function.All(v)} }

// Enforced reports whether access is enforced.
func (d *Directory) Enforced() bool { return d.Settings.Access == raftfsm.PoliciesEnforce }

// Enforcing returns the directory as it would be if access were enforced.
func (d *Directory) Enforcing() *Directory {
	enforcing := *d
	enforcing.Settings.Access = raftfsm.PoliciesEnforce
	return &enforcing
}

// Function is what an invoker reaches.
type Function struct {
	binding.Callee
	Definition *function.Function // nil unless the function was created
	// The limits and the entry are zero if the function has no URL.
	delivery.FunctionLimits
	Entry binding.Match
	// Candidates are the functions whose creation, update or deletion can change what the invoker reaches.
	Candidates [2]function.Key

	foreign bool // the ARN names another account than the one in which the function was looked up
}

// Key returns the key that the function has, or would have if it were created.
func (f *Function) Key() function.Key {
	name, _, _ := strings.Cut(f.Name, ":")
	return function.Key{Account: f.Account, Name: name}
}

// HasURL reports whether an entry of the lambda setting serves the function.
func (f *Function) HasURL() bool { return f.Entry.Entry != "" }

// Throttled reports whether the function's reserved concurrency is zero, so that nothing may invoke it.
func (f *Function) Throttled() bool {
	return f.Definition != nil && f.Definition.ReservedConcurrency != nil && *f.Definition.ReservedConcurrency == 0
}

// Shared reports whether the function is only an entry without an account, and thus the same for all that it serves.
func (f *Function) Shared() bool { return !f.Created && !strings.Contains(f.Entry.Entry, "/") }

// Foreign reports whether access is enforced, and the ARN names another account than the invoker's. That is tolerated
// for a shared function, whose ARN's account has never mattered.
func (f *Function) Foreign() bool { return f.foreign && !f.Shared() }

// Find returns the function that from invokes by an ARN. While access is enforced, that is another account's only for
// a subscription or target that predates functions, which earlier releases did not stop. The rule or schedule of such a
// target is disabled, so it has only its pending deliveries left.
func (d *Directory) Find(from target.Invoker, arn string) Function {
	a, _ := arns.Parse(arn)
	_, name, _ := strings.Cut(arn, ":function:")
	f := Function{Callee: binding.Callee{Query: binding.Query{Account: a.Account, Name: name, AnyQualifier: from.Predates}}}
	if d.Enforced() {
		f.Account, f.Isolated, f.foreign = from.Account, from.Account != d.Settings.Account, from.Account != a.Account
	}
	functions := parse(delivery.Rules(d.Settings.Delivery))
	f.Candidates = [2]function.Key{f.Key(), {Account: d.Settings.Account, Name: f.Key().Name}}
	f.Definition = d.Created.Find(f.Candidates[0])
	if isMapping := from.SourceARN == ""; f.Definition == nil && !isMapping && (from.Predates || !f.Isolated) {
		// An entry without an account is the cluster's function, whose definition applies however it is reached.
		f.Isolated = false
		_, f.Entry = functions.Resolve(f.Callee)
		if own := d.Created.Find(f.Candidates[1]); own != nil && f.Shared() && (f.HasURL() || a.Account == own.Account) {
			f.Account, f.Definition = own.Account, own
		}
	}
	if f.Definition != nil {
		f.Created, f.Callee.Timeout = true, f.Definition.Timeout
		if reserved := f.Definition.ReservedConcurrency; reserved != nil {
			f.Reserved = *reserved
		}
	}
	f.FunctionLimits, f.Entry = functions.Resolve(f.Callee)
	return f
}

// Named returns the function that an account would invoke as NAME or NAME:QUALIFIER.
func (d *Directory) Named(account, name string) Function {
	return d.Find(target.Invoker{Account: account}, d.Settings.ARNs().Function(arns.Key{Account: account, Name: name}))
}

// Owner returns the account under which a function appears in statistics and on the map.
func (d *Directory) Owner(f *Function) string {
	if f.Shared() && !f.Isolated {
		return d.Settings.Account
	}
	return f.Account
}

// Label names a function in statistics: NAME if its Owner is the cluster's account, and otherwise ACCOUNT/NAME.
func (d *Directory) Label(f *Function) string {
	if d.Owner(f) == d.Settings.Account {
		return f.Key().Name
	}
	return f.Account + "/" + f.Key().Name
}

type parsedSettings struct {
	rules     delivery.Rules
	functions delivery.Functions
}

// lastParsed saves each request and each scheduling round from parsing up to 64 KiB of URLs.
var lastParsed atomic.Pointer[parsedSettings]

func parse(rules delivery.Rules) delivery.Functions {
	p := lastParsed.Load()
	if p == nil || p.rules != rules {
		p = &parsedSettings{rules: rules}
		p.functions, _ = rules.ParseFunctions() // if a setting is invalid, no function has a URL
		lastParsed.Store(p)
	}
	return p.functions
}
