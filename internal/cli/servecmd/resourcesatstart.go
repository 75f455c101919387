package servecmd

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/resources"
	"holdfast.internal/raftfsm"
)

const (
	// resourcesPoll is how often a node checks whether it can apply --resources.
	resourcesPoll = 50 * time.Millisecond

	// The retry delay for a failed resource starts at resourcesFirstRetry and doubles up to resourcesLastRetry.
	resourcesFirstRetry = 500 * time.Millisecond
	resourcesLastRetry  = 30 * time.Second

	// versionTimeout bounds the wait for a new cluster to reach its final state version, which some attributes need.
	versionTimeout = 5 * time.Second

	obstacleApplying = "applying the resources file"
	obstacleRejected = "the resources file could not be applied; see holdfast doctor"
)

// declaredResources applies the --resources file at startup. The node is not ready until the first attempt has finished
// or, in a new cluster, until an attempt has succeeded.
type declaredResources struct {
	path     string
	emptyDir bool // the data directory was empty at startup
	verbose  bool // values from the file may be logged
	state    atomic.Pointer[resourcesState]

	// The following fields are used only by the goroutine that applies the file.
	data      []byte          // file contents at the last read
	remaining *resources.File // resources in the file that are not applied yet
}

// resourcesState is the immutable result of the latest attempt to apply the --resources file.
type resourcesState struct {
	obstacle string // why the file keeps the node from being ready; empty if it does not
	errors   []string
}

// readResources loads the --resources file, or returns nil if the flag is not set. An invalid file is fatal only if the
// data directory is empty, because a node with data must still serve its messages.
func (f *serveFlags) readResources() (*declaredResources, error) {
	if f.Resources == "" {
		return nil, nil
	}
	d := &declaredResources{path: f.Resources, emptyDir: store.IsEmpty(f.Data), verbose: f.Ephemeral || f.LogLevel == "debug"}
	d.state.Store(&resourcesState{obstacle: obstacleApplying})
	if problems := d.load(); problems != nil && d.emptyDir {
		return nil, ResourcesError(cmdutil.ExitUsage, "cannot use --resources "+d.path, d.loggedProblems(problems))
	}
	return d, nil
}

// load reads the file and, if it has changed, marks all its resources as not applied. It returns the file's errors.
func (d *declaredResources) load() (problems []string) {
	data, err := d.read()
	if err != nil {
		return []string{err.Error()}
	}
	if d.remaining == nil || !bytes.Equal(data, d.data) {
		d.data = data
		d.remaining, problems = ParseResources(data)
	}
	return problems
}

// read returns the file's contents. A pipe can be read only once, so later calls return the cached contents.
func (d *declaredResources) read() ([]byte, error) {
	if info, err := os.Stat(d.path); err == nil && !info.Mode().IsRegular() && d.data != nil {
		return d.data, nil
	}
	return os.ReadFile(d.path)
}

// applyResources applies the file until all of it has succeeded. A node without peers makes its first
// attempt before it serves, so that its first client finds its queues.
func (b *broker) applyResources(ctx context.Context, ephemeral bool) error {
	d := b.resources
	if d == nil {
		return nil
	}
	if b.peerPort == nil {
		if b.attemptResources(ctx) {
			return nil
		}
		if ephemeral && ctx.Err() == nil { // fail the start: a test must not run without its queues
			return ResourcesError(cmdutil.ExitNo, "cannot apply --resources "+d.path, d.state.Load().errors)
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	b.stopResources = cancel
	go func() {
		for pause := resourcesFirstRetry; b.awaitCluster(ctx) && !b.attemptResources(ctx); pause = min(2*pause, resourcesLastRetry) {
			ctxtime.Sleep(ctx, pause)
		}
	}()
	return nil
}

func (b *broker) isNewCluster() bool { return b.resources.emptyDir && !b.node.Joined() }

// awaitCluster waits until the node can serve requests. It returns false when the node stops.
func (b *broker) awaitCluster(ctx context.Context) bool {
	for waited := time.Duration(0); ctx.Err() == nil; time.Sleep(resourcesPoll) {
		if ready, _ := b.node.Ready(); !ready {
			continue
		}
		s := b.node.Settings()
		final := s.Version == raftfsm.StateVersion || s.Version == s.VersionLimit
		if waited += resourcesPoll; final || !b.isNewCluster() || waited > versionTimeout {
			return true
		}
	}
	return false
}

// attemptResources applies the remaining resources, and reports whether the whole file is now applied.
func (b *broker) attemptResources(ctx context.Context) bool {
	d := b.resources
	problems := d.load()
	valid := problems == nil
	if valid {
		problems = b.applyRemaining(ctx)
	}
	if ctx.Err() != nil {
		return false
	}
	for i := range problems { // redact them, as they also appear in holdfast doctor
		problems[i] = redactEndpoints(problems[i])
	}
	state := &resourcesState{errors: problems}
	if problems != nil && b.isNewCluster() {
		state.obstacle = obstacleRejected
	}
	if !slices.Equal(d.state.Swap(state).errors, problems) {
		for _, problem := range d.loggedProblems(problems) {
			if valid {
				b.log.Error("cannot apply part of the resources file; will retry", "file", d.path, "err", problem)
			} else {
				b.log.Error("cannot use the resources file, so none of it is applied; will retry", "file", d.path, "err", problem)
			}
		}
	}
	return problems == nil
}

func (b *broker) applyRemaining(ctx context.Context) (problems []string) {
	d, settings := b.resources, b.node.Settings()
	node := httpapi.Principal{Account: settings.Account, Identity: audit.Identity{Type: audit.AWSService}, Secure: true, APIURL: b.apiURL()}
	clients := awsclient.New(settings.ARNs(), settings.Account, !settings.RequiresQueuePolicy(), func(r *http.Request) (*http.Response, error) { return b.api.Call(r, node) })
	clients.AccessEnforced = settings.Access == raftfsm.PoliciesEnforce
	logged := time.Now()
	report, err := resources.Apply(ctx, clients, d.remaining, resources.Options{
		Progress: func(stage string, done, total int) {
			if time.Since(logged) >= 2*time.Second {
				logged = time.Now()
				b.log.Info("applying the resources file", "stage", stage, "done", done, "total", total)
			}
		},
	})
	d.remaining = report.Remaining
	for _, change := range report.Changes {
		b.log.Info("declared resource changed", "change", d.loggedChange(change))
	}
	for _, warning := range report.Warnings {
		b.log.Warn("declared resource needs attention", "file", d.path, "reason", redactEndpoints(warning.String()))
	}
	problems = ProblemTexts(report.Rejected)
	if err != nil {
		return append(problems, err.Error())
	}
	if problems == nil {
		b.log.Info("resources file applied", "file", d.path, "changed", len(report.Changes), "unchanged", report.Unchanged)
	}
	return problems
}

// health returns the status of the resources file for the API port's health checks.
func (d *declaredResources) health() httpapi.ResourcesState {
	state := d.state.Load()
	return httpapi.ResourcesState{Obstacle: state.obstacle, Failed: state.errors != nil}
}

// reportedNode is a node whose Status reflects the --resources file. Ready still ignores the file, because the cluster
// and the admin routes must work in order to apply the file or fix a problem.
type reportedNode struct {
	*cluster.Node
	resources *declaredResources // nil unless --resources is set
}

// Status returns the node's status, with the errors and readiness of the --resources file added.
func (n reportedNode) Status() cluster.Status {
	status := n.Node.Status()
	if n.resources == nil {
		return status
	}
	state := n.resources.state.Load()
	status.ResourceErrors = state.errors
	if status.Ready && state.obstacle != "" {
		status.Ready, status.Reasons = false, []string{state.obstacle}
	}
	return status
}
