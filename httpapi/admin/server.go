package admin

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"strings"
	"sync"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/courier"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/gzipped"
	"holdfast.internal/httpapi/history"
	"holdfast.internal/httpapi/verdicts"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/rolesession"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// Node is the subset of *cluster.Node that the admin port uses.
type Node interface {
	Ready() (ready bool, reasons []string)
	Status() cluster.Status
	SetReporter(report func() []byte)
	Reports(ctx context.Context) []cluster.Report
	TryDrain(ctx context.Context) error
	ChangeMembers(ctx context.Context, change cluster.MemberChange) (cluster.MemberProgress, error)
	Metrics() cluster.Metrics
	Queues() []sqs.QueueCensus
	Queue(key sqs.QueueKey) (sqs.QueueDescription, bool)
	Topics() []sns.TopicCensus
	Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (sns.TopicCensus, sns.ListSubscriptionsResult, bool)
	AskTopics(q sns.Read) (sns.Result, *sns.Error)
	TryPublish(q sns.DryRunQuery) (*sns.DryRun, *sns.Error)
	Checkups() ([]*sqs.Checkup, []*sns.Checkup)
	Deliveries(key sns.SubscriptionKey) (sns.Deliveries, bool)
	Jobs(query sns.JobQuery) sns.JobPage
	JobCensus() []sns.JobCensus
	CourierStats() courier.Stats
	RetryJobs(ctx context.Context, key sns.SubscriptionKey) (int, error)
	ResumeAll(ctx context.Context) (int, error)
	Backup(ctx context.Context) (io.ReadCloser, error)
	Reseal(ctx context.Context) (masterKey string, moved int, err error)
	RotateSigningKey(ctx context.Context) (certificate string, err error)
	Peek(ctx context.Context, queue sqs.QueueKey, state sqs.MessageState, after uint64, limit int) (cluster.PeekPage, error)
	CountOrigins(queue sqs.QueueKey, limit int) (map[sqs.QueueKey]int, bool)
	CatchUp(ctx context.Context) error
	ViewClone(f func(raftfsm.View)) error
	Tail(queue sqs.QueueKey) (*cluster.Tail, error)
	Trace(ctx context.Context, id sqs.MessageID) (raftfsm.Trace, error)
	Settings() raftfsm.Settings
	Enforcement(ctx context.Context) (cluster.Enforcement, error)
	Identities() *iam.State
	CurrentIdentities(ctx context.Context) (*iam.State, error)
	Keyring() *keyring.Ring
	NoteKeyUse(key *iam.Key, service string)
	Resource(key raftfsm.ResourceKey) *raftfsm.Resource
	FullDigest() raftfsm.IndexedDigest
	Now() sqs.Time
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
}

var _ Node = (*cluster.Node)(nil)

// Config configures New. Fields are required unless noted otherwise.
type Config struct {
	Node    Node
	API     API
	Metrics *Metrics // shared with the API port, which records its requests in it
	// Certificates returns the TLS certificates in use. It is nil if there are none.
	Certificates func() []Certificate
	Logger       *slog.Logger
	// MetricsQueues is the maximum number of queues, and separately of topics, that get their own series in /metrics.
	MetricsQueues int
	// Backups returns the status of scheduled backups. It is nil if none are scheduled.
	Backups func() backup.Status
	// History holds the last few hours of queue and topic metrics. It is nil if they are not recorded.
	History *history.Recorder
	// Audit is the audit log; nil if there is none.
	Audit *audit.Log
	// Access determines which callers must present an access key or token.
	Access Access
	// RootKey is the operator's root access key, or zero if there is none.
	RootKey sigv4.Credentials
	// NeverOpen is true if the node listens on a non-loopback address and was started without --insecure.
	NeverOpen bool
	// NoConsole is true if the web console is disabled.
	NoConsole bool
	// APIURL returns the URL of the API port for a client that reaches this machine as host.
	APIURL func(host string) string
	// Stop starts shutting down the process. The returned channel is closed when the node has stopped.
	Stop func() <-chan struct{}
	// Services add their routes, metrics and findings. If it is empty, it defaults to SQS, SNS and IAM.
	Services []adminapi.Service
}

type server struct {
	Config
	origins http.CrossOriginProtection

	parts         []adminapi.Part
	routes        []adminapi.Route
	resourceTypes map[trouble.SubjectType]adminapi.ResourceType

	survey survey

	users        verdicts.Callers
	roleSessions rolesession.Cache
	invocations  invocation.Authorizer

	codePrefix string // random prefix that identifies the sign-in codes issued by this process
	codes      signInCodes
	attempts   signInAttempts

	examination examination
	flow        flowCache
	searching   sync.Mutex // held during a message search, so that only one runs at a time
}

// Port serves the admin routes, both over HTTP and in-process to console sessions.
type Port struct {
	http.Handler
	dryRuns http.Handler // checks a route's authorization rule without running its handler
	server  *server
}

// New returns the handler of the admin port.
func New(config Config) *Port {
	if config.Certificates == nil {
		config.Certificates = func() []Certificate { return nil }
	}
	if config.History == nil {
		config.History = history.NewRecorder(config.Node)
	}
	s := &server{Config: config, codePrefix: rand.Text()[:8]}
	s.addServices()
	config.Metrics.registry.MustRegister(&collector{s}, &certificateCollector{config.Certificates})
	config.Metrics.registry.MustRegister(auditMetrics(config.Audit)...)
	config.Metrics.registry.MustRegister(backupMetrics(config.Backups)...)
	config.Node.SetReporter(s.report)
	mux, dryRuns := http.NewServeMux(), http.NewServeMux()
	for _, route := range s.routes {
		if route.Name != "CallAPI" { // callAPI has its own cross-origin check
			route.Handler = s.wantJSON(route.Handler)
		}
		route.Handler = s.limit(route)
		mux.Handle(route.Pattern, s.guard(route))
		dryRuns.Handle(route.Pattern, s.dryRun(route))
	}
	for _, part := range s.parts {
		if part.Start != nil {
			part.Start()
		}
	}
	return &Port{s.orRefuse(mux), s.orRefuse(dryRuns), s}
}

const nothingHere = "not found"

// orRefuse wraps mux so that its 404 and 405 responses use the admin port's JSON error format.
func (s *server) orRefuse(mux *http.ServeMux) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		nowhere, pattern := mux.Handler(r)
		if pattern != "" {
			mux.ServeHTTP(w, r)
			return
		}
		nowhere.ServeHTTP(&mutedWriter{w}, r)
		if allowed := w.Header().Get("Allow"); allowed != "" {
			s.refuse(w, http.StatusMethodNotAllowed, "method not allowed: use "+allowed)
			return
		}
		s.refuse(w, http.StatusNotFound, nothingHere)
	}
}

// mutedWriter keeps the headers of a response and discards its status and body.
type mutedWriter struct{ http.ResponseWriter }

func (w *mutedWriter) WriteHeader(int) {}

func (w *mutedWriter) Write(b []byte) (int, error) { return len(b), nil }

// whenReady wraps a handler that reads local state. It responds with 503 if the node is not ready, because the state
// may be stale, unless the request has ?stale=true. It always does so before the node has joined a cluster or read its
// log, because the empty state would wrongly suggest that no resources exist.
func (s *server) whenReady(look http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ready, reasons := s.Node.Ready()
		var obstacle string
		switch {
		case !ready && r.FormValue("stale") != "true":
			obstacle = "this node is not ready"
		case s.Node.Settings().ClusterID == "":
			obstacle = "this node has no cluster state yet"
		default:
			look(w, r)
			return
		}
		if len(reasons) > 0 {
			obstacle += ": " + strings.Join(reasons, "; ")
		}
		s.refuse(w, http.StatusServiceUnavailable, obstacle)
	}
}

// wantJSON requires a POST to have a JSON content type. Any web page can POST to loopback, but not with this content
// type unless a CORS preflight allows it.
func (s *server) wantJSON(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
		if r.Method == http.MethodPost && (err != nil || kind != "application/json") {
			s.refuse(w, http.StatusUnsupportedMediaType, "the request must have Content-Type: application/json")
			return
		}
		next(w, r)
	}
}

func (s *server) getStatus(w http.ResponseWriter, _ *http.Request) { s.respond(w, s.status()) }

func (s *server) status() Status {
	status := newStatus(s.Node.Status())
	status.Certificates = append(status.Certificates, s.Certificates()...)
	status.Audit = s.Audit.Status()
	status.Backup = s.backupStatus()
	status.ConsoleURL = ConsoleURL(s.Node.Settings())
	status.LastUnsentSMSMS = s.Metrics.lastUnsentSMS.Load()
	return status
}

// getDigest responds with the full digest of the current state, which is equal on all nodes that have applied the same
// log entries. Computing it visits every queue.
func (s *server) getDigest(w http.ResponseWriter, _ *http.Request) {
	s.respond(w, newDigest(s.Node.FullDigest()))
}

// refuseCondition responds with 503. As on the API port, a header reports whether the change may still be applied.
func (s *server) refuseCondition(w http.ResponseWriter, err error) {
	outcome := "not-applied"
	if !errors.Is(err, cluster.ErrNoLeader) && !errors.Is(err, cluster.ErrOverloaded) {
		outcome = "unknown"
	}
	w.Header().Set("x-holdfast-outcome", outcome)
	s.refuse(w, http.StatusServiceUnavailable, err.Error())
}

func (s *server) refuse(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	s.write(w, map[string]string{"error": text})
}

func (s *server) respond(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	request, guarded := w.(*request)
	if !guarded || request.recorded { // the header may already have been sent, so do not compress
		s.write(w, v)
		return
	}
	var body bytes.Buffer
	s.write(&body, v)
	if err := gzipped.Write(w, request.httpRequest, http.StatusOK, body.Bytes()); err != nil {
		s.Logger.Debug("admin client disconnected", "err", err)
	}
}

func encodeJSON(w io.Writer, v any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(v)
}

func (s *server) write(w io.Writer, v any) {
	if err := encodeJSON(w, v); err != nil {
		s.Logger.Debug("admin client disconnected", "err", err)
	}
}
