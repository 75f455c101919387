package identityfile

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Node is what Apply needs of a *cluster.Node.
type Node interface {
	CurrentIdentities(ctx context.Context) (*iam.State, error)
	Keyring() *keyring.Ring
	Settings() raftfsm.Settings
	Queues() []sqs.QueueCensus
	Topics() []sns.TopicCensus
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
}

// Options say how a file is applied.
type Options struct {
	DryRun    bool
	Prune     bool   // remove what the file does not name, except roles and what they need
	RootKeyID string // access key ID of the root key, which no user's key may reuse
}

// Report lists the changes that were made, or that a dry run would make.
type Report struct {
	Changes  []string `json:"changes"`
	Warnings []string `json:"warnings,omitempty"`
}

// RefusedError means that a file is invalid or conflicts with the state. Nothing changed, and a retry will not help.
type RefusedError struct{ Why string }

func (e *RefusedError) Error() string { return e.Why }

// maxAttempts limits how often Apply tries in the face of concurrent modifications, which occur when all nodes start
// with the same file.
const maxAttempts = 5

// Apply updates the cluster's identities to match the file.
func Apply(ctx context.Context, node Node, f *File, options Options) (Report, error) {
	warnings, err := f.check(node.Settings().ARNs(), nil)
	if err != nil {
		return Report{}, &RefusedError{err.Error()}
	}
	for attempt := 1; ; attempt++ {
		changes, kept, err := applyOnce(ctx, node, f, options)
		if e, ok := errors.AsType[*iam.Error](err); !ok || e.Code != iam.ConcurrentModification || attempt == maxAttempts {
			return Report{Changes: changes, Warnings: append(warnings, kept...)}, err
		}
	}
}

func applyOnce(ctx context.Context, node Node, f *File, options Options) (changes, kept []string, err error) {
	state, err := node.CurrentIdentities(ctx)
	if err != nil {
		return nil, nil, err
	}
	at := momentOf(node)
	p := plan{Options: options, state: state, ring: node.Keyring(), lines: []string{}}
	if p.Prune {
		p.prune(f, at.DefaultAccount)
	}
	for _, a := range f.Accounts {
		if err := p.account(a); err != nil {
			return nil, nil, err
		}
	}
	if err := p.rehearse(at); err != nil {
		return nil, nil, err
	}
	if !p.DryRun && len(p.changes) > 0 {
		outcome, err := node.Do(ctx, iam.Update{IfRevision: state.Revision(), Changes: p.changes})
		if err := cmp.Or(err, outcome.Err); err != nil {
			return nil, nil, err
		}
	}
	return p.lines, p.kept, nil
}

// viewer is implemented by *cluster.Node. It is separate from Node, whose method set is a released API.
type viewer interface{ View(func(raftfsm.View)) }

func momentOf(node Node) iam.Moment {
	s := node.Settings()
	functions := []string{s.Delivery.Functions, s.Delivery.FunctionTimeout, s.Delivery.FunctionConcurrency}
	return iam.Moment{DefaultAccount: s.Account, FunctionSettings: functions, HasResources: func(account string) (has bool) {
		if node, ok := node.(viewer); ok {
			node.View(func(v raftfsm.View) { has = v.HasResources(account) })
			return has
		}
		return slices.ContainsFunc(node.Queues(), func(q sqs.QueueCensus) bool { return q.Queue.Account == account }) ||
			slices.ContainsFunc(node.Topics(), func(t sns.TopicCensus) bool { return t.Topic.Account == account })
	}}
}

// rehearse dry-runs the plan and returns an error that names the first change that the state would reject.
func (p *plan) rehearse(at iam.Moment) error {
	try := func(n int) *iam.Error {
		_, _, refusal := p.state.Apply(at, iam.Update{Changes: p.changes[:n]})
		return refusal
	}
	refusal := try(len(p.changes))
	if refusal == nil {
		return nil
	}
	first := sort.Search(len(p.changes)-1, func(i int) bool { return try(i+1) != nil })
	return &RefusedError{p.lines[first] + ": " + words.IAM(refusal)}
}
