package lambdaadmin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

func (s *service) directory() (d *invocation.Directory) {
	s.node.View(func(v raftfsm.View) { d = invocation.DirectoryOf(v) })
	return d
}

// allFunctions returns the functions that were created, and those that are only an exact entry of the lambda setting.
func allFunctions(d *invocation.Directory) []invocation.Function {
	names := map[function.Key]struct{}{} // with qualifiers
	for _, f := range d.Created {
		names[f.Key] = struct{}{}
	}
	for entry := range d.Entries() {
		if account, name := binding.SplitEntry(entry); name != "*" {
			names[function.Key{Account: cmp.Or(account, d.Settings.Account), Name: name}] = struct{}{}
		}
	}
	all := make([]invocation.Function, 0, len(names))
	for key := range names {
		all = append(all, d.Named(key.Account, key.Name))
	}
	slices.SortFunc(all, func(a, b invocation.Function) int {
		return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Name, b.Name))
	})
	return all
}

func functionSubject(key function.Key) trouble.Subject {
	return trouble.Subject{Type: flow.FunctionSubject, Account: key.Account, Name: key.Name}
}

func (s *service) lookupFunction(account, name string) *policy.Resource {
	return s.node.Resource(raftfsm.KeyOf(function.Key{Account: account, Name: name}.ResourceID())).Parsed()
}

// visibleURLs returns the entries of the lambda setting with their passwords masked. Like all settings, they are shown
// only to the operator: the path or query may contain a token, which is not masked.
func (s *service) visibleURLs(r *http.Request, settings *raftfsm.Settings) binding.Table {
	for _, setting := range settings.List() {
		if setting.Name == "lambda" && s.port.Allows(r, adminapi.Rule{}) {
			return binding.Parse(setting.Value)
		}
	}
	return nil
}

// functions lists the functions and patterns of an account, or of all if it is empty, that the caller may see.
func (s *service) functions(r *http.Request, account string) (list FunctionList) {
	d := s.directory()
	urls := s.visibleURLs(r, &d.Settings)
	list.Functions = []Function{}
	for _, f := range allFunctions(d) {
		if s.lists(r, d, &f, account) {
			list.Functions = append(list.Functions, summarize(d, &f, urls))
		}
	}
	for _, entry := range slices.Sorted(d.Entries()) {
		owner, name := binding.SplitEntry(entry)
		if name == "*" && (owner == "" || cmp.Or(account, owner) == owner && s.port.Sees(r, owner)) {
			list.Patterns = append(list.Patterns, Pattern{entry, urls[entry]})
		}
	}
	return list
}

func (s *service) lists(r *http.Request, d *invocation.Directory, f *invocation.Function, account string) bool {
	usableByAll := f.Shared() && !d.Enforced()
	return usableByAll || (account == "" || f.Account == account) && s.port.Lists(r, functionSubject(f.Key()))
}

// oneFunction lists only the function that an account invokes by a name, if it exists, and the mappings that invoke it.
func (s *service) oneFunction(r *http.Request, account, name string) FunctionList {
	d, list := s.directory(), FunctionList{Functions: []Function{}}
	f := d.Named(cmp.Or(account, d.Settings.Account), name)
	if (f.Created || f.HasURL()) && s.lists(r, d, &f, account) {
		list.Functions = append(list.Functions, summarize(d, &f, s.visibleURLs(r, &d.Settings)))
	}
	wanted := refOf(d, &f)
	list.MappingList = s.describe(r, func(m lambda.Mapping) bool {
		if !strings.HasPrefix(m.Function, f.Key().Name) {
			return false
		}
		invoked := refOf(d, new(d.Named(m.Account, m.Function)))
		return invoked.Account == wanted.Account && (invoked.Name == name || m.Function == name) && s.port.Lists(r, queueSubject(m))
	})
	return list
}

func refOf(d *invocation.Directory, f *invocation.Function) FunctionRef {
	ref := FunctionRef{Name: f.Name}
	if _, entry := binding.SplitEntry(f.Entry.Entry); f.HasURL() && entry != f.Name {
		ref.Name = f.Key().Name
	}
	if owner := d.Owner(f); owner != d.Settings.Account {
		ref.Account = owner
	}
	return ref
}

func summarize(d *invocation.Directory, f *invocation.Function, urls binding.Table) Function {
	summary := Function{
		Name: f.Name, URL: urls[f.Entry.Entry], TimeoutMS: f.InvokeTimeout.Milliseconds(), Concurrency: f.Concurrency,
		Entry: f.Entry.Entry, Created: f.Created, Account: refOf(d, f).Account,
	}
	if f.Entry.Pattern {
		summary.URL = binding.Expand(summary.URL, f.Account, f.Key().Name)
	}
	if f.Throttled() {
		summary.Concurrency, summary.Throttled = 0, true
	}
	return summary
}

// namedFunction is the adminapi.TargetFunc of the routes of one function.
func namedFunction(r *http.Request, _ string) adminapi.Target {
	name, _, _ := strings.Cut(r.PathValue("name"), ":")
	return functionSubject(function.Key{Account: r.PathValue("account"), Name: name})
}

// find returns the function that a request names, or responds that there is none.
func (s *service) find(w http.ResponseWriter, r *http.Request, d *invocation.Directory) (f invocation.Function, ok bool) {
	account, name := r.PathValue("account"), r.PathValue("name")
	f = d.Named(account, name)
	if ok = arns.IsAccountID(account) && (f.Created || f.HasURL()); !ok {
		s.port.Reject(w, http.StatusNotFound, fmt.Sprintf("function %.200q does not exist in account %.20q", name, account))
	}
	return f, ok
}

func (s *service) getFunction(w http.ResponseWriter, r *http.Request) {
	d := s.directory()
	f, ok := s.find(w, r, d)
	if !ok {
		return
	}
	details := FunctionDetails{Function: summarize(d, &f, s.visibleURLs(r, &d.Settings)), ARN: f.Key().ARN(d.Settings.ARNs())}
	if created := f.Definition; created != nil {
		details.RoleARN, details.Policy, details.DeadLetterARN = created.RoleARN, created.Policy, created.DeadLetterARN
		details.ConfiguredTimeoutMS, details.ReservedConcurrency = created.Timeout.Milliseconds(), created.ReservedConcurrency
		if c := created.EventInvoke; c != nil {
			details.OnFailureARN, details.MaximumRetryAttempts = c.OnFailure, c.MaxRetries
			details.MaximumEventAgeMS = int64(*cmp.Or(c.MaxAgeSeconds, new(0))) * 1000
		}
	}
	details.LastFailure, details.LastFailureSource = s.lastFailure(r, d, &f)
	s.port.Respond(w, details)
}

func (s *service) getEnvironment(w http.ResponseWriter, r *http.Request) {
	f, ok := s.find(w, r, s.directory())
	if !ok {
		return
	}
	var attributes struct{ Environment FunctionEnvironment }
	if attributes.Environment.Variables = map[string]string{}; f.Created {
		_ = json.Unmarshal([]byte(f.Definition.Attributes), &attributes) // the API wrote the object
	}
	s.port.Respond(w, attributes.Environment)
}
