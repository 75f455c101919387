package admin

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"net/http/pprof"
	"strings"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/cluster/courier"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Node is what the admin port needs of a *cluster.Node.
type Node interface {
	Ready() (ready bool, reasons []string)
	Status() cluster.Status
	TryDrain(ctx context.Context) error
	ChangeMembers(ctx context.Context, change cluster.MemberChange) (cluster.MemberProgress, error)
	Metrics() cluster.Metrics
	Queues() []sqs.QueueCensus
	Queue(key sqs.QueueKey) (sqs.QueueDescription, bool)
	Topics() []sns.TopicCensus
	Topic(key sns.TopicKey, after sns.SubscriptionPlace, limit int) (sns.TopicCensus, sns.ListSubscriptionsResult, bool)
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
	CatchUp(ctx context.Context) error
	ViewClone(f func(raftfsm.View)) error
	Tail(queue sqs.QueueKey) (*cluster.Tail, error)
	Trace(ctx context.Context, id sqs.MessageID) (raftfsm.Trace, error)
	Settings() raftfsm.Settings
	Enforcement(ctx context.Context) (cluster.Enforcement, error)
	FullDigest() raftfsm.IndexedDigest
	Now() sqs.Time
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
}

var _ Node = (*cluster.Node)(nil)

// Config is what New needs; all of it.
type Config struct {
	Node    Node
	Metrics *Metrics // the API port observes with it already
	// Certificates tells the certificates in force; nil if there are none.
	Certificates func() []Certificate
	Logger       *slog.Logger
	// MetricsQueues is how many queues, and how many topics, have series of their own
	// in /metrics.
	MetricsQueues int
	// Backups tells how the schedule of backups is doing; nil if there is none.
	Backups func() backup.Status
	// Audit is the audit log; nil if there is none.
	Audit *audit.Log
	// RootKey is the operator's; zero if there is none.
	RootKey sigv4.Credentials
	// NeverOpen says that the node listens on a network, and was not told that anybody may call.
	NeverOpen bool
	// Stop begins to stop the process. The channel is closed when the node is.
	Stop func() <-chan struct{}
}

type server struct {
	Config
}

// New makes the handler of the admin port.
func New(config Config) http.Handler {
	if config.Certificates == nil {
		config.Certificates = func() []Certificate { return nil }
	}
	s := &server{config}
	config.Metrics.registry.MustRegister(&collector{config.Node, config.MetricsQueues}, &certificateCollector{config.Certificates})
	config.Metrics.registry.MustRegister(auditMetrics(config.Audit)...)
	config.Metrics.registry.MustRegister(backupMetrics(config.Backups)...)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", s.getStatus)
	mux.HandleFunc("GET /digest", s.getDigest)
	mux.HandleFunc("GET /members", s.getMembers)
	mux.HandleFunc("POST /members", s.wantJSON(s.postMember(cluster.AddMember)))
	mux.HandleFunc("POST /members/{name}/replace", s.wantJSON(s.postMember(cluster.ReplaceMember)))
	mux.HandleFunc("POST /members/{name}/move", s.wantJSON(s.postMember(cluster.MoveMember)))
	mux.HandleFunc("DELETE /members/{name}", s.deleteMember)
	mux.HandleFunc("POST /drain", s.wantJSON(s.postDrain))
	mux.HandleFunc("GET /queues", s.whenReady(s.getQueues))
	mux.HandleFunc("GET /queues/{account}/{name}", s.whenReady(s.getQueue))
	mux.HandleFunc("GET /queues/{account}/{name}/messages", s.whenReady(s.getMessages))
	mux.HandleFunc("DELETE /queues/{account}/{name}/messages", s.deleteMessages)
	mux.HandleFunc("DELETE /queues/{account}/{name}/messages/{id}", s.whenReady(s.deleteMessage))
	mux.HandleFunc("GET /queues/{account}/{name}/redrive", s.getRedrive)
	mux.HandleFunc("POST /queues/{account}/{name}/redrive", s.wantJSON(s.postRedrive))
	mux.HandleFunc("DELETE /queues/{account}/{name}/redrive", s.deleteRedrive)
	mux.HandleFunc("GET /queues/{account}/{name}/tail", s.whenReady(s.getTail))
	mux.HandleFunc("GET /messages/{id}/trace", s.whenReady(s.getTrace))
	mux.HandleFunc("GET /export", s.whenReady(s.getExport()))
	mux.HandleFunc("GET /topics", s.whenReady(s.getTopics))
	mux.HandleFunc("GET /topics/{account}/{name}/subscriptions", s.whenReady(s.getSubscriptions))
	mux.HandleFunc("GET /jobs", s.whenReady(s.getJobs))
	mux.HandleFunc("POST /subscriptions/{arn}/jobs/{number}/retry", s.wantJSON(s.ofSubscription(s.retryJob)))
	mux.HandleFunc("DELETE /subscriptions/{arn}/jobs/{number}", s.ofSubscription(s.dropJob))
	mux.HandleFunc("POST /subscriptions/{arn}/retry", s.wantJSON(s.ofSubscription(s.retryJobs)))
	mux.HandleFunc("POST /subscriptions/{arn}/pause", s.wantJSON(s.ofSubscription(s.setPaused(true))))
	mux.HandleFunc("POST /subscriptions/{arn}/resume", s.wantJSON(s.ofSubscription(s.setPaused(false))))
	mux.HandleFunc("GET /subscriptions/{arn}/redrive", s.ofSubscription(s.getSubscriptionRedrive))
	mux.HandleFunc("POST /subscriptions/{arn}/redrive", s.wantJSON(s.ofSubscription(s.postSubscriptionRedrive)))
	mux.HandleFunc("DELETE /subscriptions/{arn}/redrive", s.ofSubscription(s.deleteSubscriptionRedrive))
	mux.HandleFunc("POST /subscriptions/resume", s.wantJSON(s.whenReady(s.resumeAll)))
	mux.HandleFunc("POST /backup", s.wantJSON(s.whenReady(s.postBackup)))
	mux.HandleFunc("POST /signing-keys", s.wantJSON(s.postSigningKey))
	mux.HandleFunc("GET /settings", s.whenReady(s.getSettings))
	mux.HandleFunc("GET /settings/access/effects", s.getAccessEffects)
	mux.HandleFunc("PUT /settings/{name}", s.putSetting)
	mux.HandleFunc("POST /settings/reseal", s.wantJSON(s.postReseal))
	mux.Handle("GET /metrics", config.Metrics.handler())
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return s.orRefuse(mux)
}

// orRefuse serves what mux has, and says as all refusals of this port do what it has not.
func (s *server) orRefuse(mux *http.ServeMux) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		nowhere, pattern := mux.Handler(r)
		if pattern != "" {
			mux.ServeHTTP(w, r)
			return
		}
		nowhere.ServeHTTP(&mutedWriter{w}, r)
		if allowed := w.Header().Get("Allow"); allowed != "" {
			s.refuse(w, http.StatusMethodNotAllowed, "this takes "+allowed)
			return
		}
		s.refuse(w, http.StatusNotFound, "there is nothing here")
	}
}

// mutedWriter takes the header of an answer only.
type mutedWriter struct{ http.ResponseWriter }

func (w *mutedWriter) WriteHeader(int) {}

func (w *mutedWriter) Write(b []byte) (int, error) { return len(b), nil }

// whenReady guards what looks into the state: that of a node which is not ready may be
// an old one, and ?stale=true asks for it all the same. Before the node is in a cluster,
// or has read its log, it knows nothing, which is not the same as that there is nothing.
func (s *server) whenReady(look http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ready, reasons := s.Node.Ready()
		var obstacle string
		switch {
		case !ready && r.FormValue("stale") != "true":
			obstacle = "this node is not ready"
		case s.Node.Settings().ClusterID == "":
			obstacle = "this node knows nothing yet"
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

// wantJSON guards a POST: a page in a browser can send one to loopback without being
// asked, but none of this content type.
func (s *server) wantJSON(post http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
			s.refuse(w, http.StatusUnsupportedMediaType, "want Content-Type: application/json")
			return
		}
		post(w, r)
	}
}

func (s *server) getStatus(w http.ResponseWriter, _ *http.Request) {
	status := newStatus(s.Node.Status())
	status.Certificates = append(status.Certificates, s.Certificates()...)
	status.Audit = s.Audit.Status()
	status.Backup = s.backupStatus()
	s.answer(w, status)
}

// getDigest answers with the full digest of the state as of now: equal on all nodes
// that have applied the same entries. It walks over all queues.
func (s *server) getDigest(w http.ResponseWriter, _ *http.Request) {
	s.answer(w, newDigest(s.Node.FullDigest()))
}

// refuseCondition says, as the API does, whether the change may yet happen.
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

func (s *server) answer(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	s.write(w, v)
}

func (s *server) write(w io.Writer, v any) {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		s.Logger.Debug("admin client left", "err", err)
	}
}
