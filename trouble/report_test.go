package trouble_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

const (
	own, other = "000000000000", "222222222222"
	region     = "eu-west-1"
	day        = 24 * time.Hour
	now        = sqs.Time(1_800_000_000_000)
)

// world is a healthy test cluster: one node, and a topic that delivers to a queue. The subscription and the queue share
// a dead-letter queue.
type world struct {
	trouble.Facts
	node   *trouble.Node
	q, dlq *sqs.Checkup
	topic  *sns.Checkup
	route  *sns.Route
}

func newWorld() *world {
	w := &world{Facts: trouble.Facts{
		Now: now, Region: region, StateVersion: 4, Nodes: []trouble.Node{{Name: "n1", Ready: true, DiskFree: 200, DiskReserve: 100}},
	}}
	w.node, w.q, w.dlq = &w.Nodes[0], w.addQueue("q"), w.addQueue("dead")
	w.q.DeadLetterTarget, w.q.MaxReceiveCount, w.dlq.Retention = w.dlq.Queue, 5, 14*day
	w.topic = w.addTopic("t", "q")
	w.route = &w.topic.Routes[0]
	return w
}

func (w *world) addQueue(name string) *sqs.Checkup {
	q := &sqs.Checkup{Retention: 4 * day, Visibility: 30 * time.Second, MaxSize: 1 << 20, MaxInFlight: 100}
	q.Queue = sqs.QueueKey{Account: own, Name: name}
	w.Queues = append(w.Queues, q)
	return q
}

func (w *world) addTopic(name, queue string) *sns.Checkup {
	t := &sns.Checkup{Topic: sns.TopicKey{Account: own, Name: name}, MaxSize: 1 << 18, Confirmed: 1, Routes: []sns.Route{{
		Owner: own, Queue: sns.QueueARN{Region: region, Account: own, Name: queue}, DeadLetters: sns.QueueARN{Region: region, Account: own, Name: "dead"},
	}}}
	w.Topics = append(w.Topics, t)
	return t
}

func (w *world) limit(account string, stored, maxMessages, maxQueueMessages int) {
	w.Storage = map[string]trouble.Storage{account: {Messages: stored, MaxMessages: maxMessages, MaxQueueMessages: maxQueueMessages}}
}

// wait gives a queue one visible message of the given age.
func wait(q *sqs.Checkup, age time.Duration) {
	q.Visible, q.OldestSentAt, q.NextExpiry = 1, now.Add(-age), now.Add(q.Retention-age)
}

func everything() trouble.Query {
	return trouble.Query{
		About: func(trouble.Subject) bool { return true }, Severities: []trouble.Severity{trouble.Critical, trouble.Warning, trouble.Advice},
		Limit: 100, Site: trouble.Site{API: "http://127.0.0.1:1", Admin: "http://[::1]:2"},
	}
}

func (w *world) findings() []trouble.Finding {
	return trouble.Examine(w.Facts, nil).Select(everything()).Findings
}

func TestRules(t *testing.T) {
	const statement = `{"Effect":"Deny","Principal":"*","Action":"sqs:*"}`
	for _, tt := range []struct {
		name   string
		change func(*world)
		want   string // kinds and subjects of the expected findings, in order
		says   string // substring of the first finding's text or command
	}{
		{"all is well", func(*world) {}, "", ""},
		{"not ready", func(w *world) { w.node.Ready, w.node.Reasons = false, []string{"no leader"} }, "not-ready n1", "no leader"},
		{"sends held", func(w *world) { w.node.SendsHeld = []string{"memory"} }, "sends-held n1", "memory"},
		{"disk", func(w *world) { w.node.DiskFree-- }, "disk-low n1", "--admin 'http://[::1]:2'"},
		{"member that two miss", func(w *world) {
			w.node.Down = []trouble.DownMember{{Name: "n3", Reason: "refused"}}
			w.Nodes = append(w.Nodes, *w.node)
		}, "member-down n3", "refused"},
		{"damaged files", func(w *world) { w.node.DamagedFiles, w.node.Damage = 2, "1-1.seg" }, "data-damaged n1", "(files: 2): 1-1.seg"},
		{"damaged files of a member", func(w *world) { w.node.DamagedFiles, w.Members = 1, 0 }, "data-damaged n1", "start any member that is down"},
		{"damaged files of a single node", func(w *world) { w.node.DamagedFiles, w.node.Alone = 1, true }, "data-damaged n1", "import them into a new node"},
		{"member that lags behind two", func(w *world) {
			w.node.Lagging = []trouble.LaggingMember{{Name: "n2", Entries: 9, For: time.Minute - 1}, {Name: "n3", Entries: 7, For: time.Minute}}
			w.Nodes = append(w.Nodes, *w.node)
		}, "member-behind n3", "7 entries behind"},
		{"certificates", func(w *world) {
			w.node.Certificates = []trouble.Certificate{{Name: "api"}, {Name: "peer", Expired: true}}
		}, "certificate-expired n1, certificate-expiring n1", "holdfast cert renew n1"},
		{"damaged", func(w *world) { w.q.Damaged, w.q.HasKMSKey, w.topic.Damaged = true, true, true }, "damaged t, damaged q", ""},
		{"lost", func(w *world) { w.q.Lost = 2 }, "lost q", "2 messages"},
		{"lost long ago", func(w *world) { w.q.Lost, w.StateVersion = 2, 5 }, "", ""},
		{"backup failed", func(w *world) { w.node.Backups = &trouble.Backups{Error: "disk full"} }, "backup-failing n1", "disk full"},
		{"resource rejected", func(w *world) { w.node.ResourceErrors = []string{"line 3: queue q: over quota"} }, "resource-rejected n1", "line 3"},
		{"backup is slow", func(w *world) { w.node.Backups = &trouble.Backups{Every: time.Hour, Waited: 2 * time.Hour} }, "", ""},
		{"backup hangs", func(w *world) { w.node.Backups = &trouble.Backups{Every: time.Hour, Waited: 3 * time.Hour} }, "backup-failing n1", "3 hours"},
		{"endpoint failed once", func(w *world) { w.topic.Stalled = []sns.Stalled{{Jobs: 1}} }, "", ""},
		{"stalled", func(w *world) {
			w.topic.Stalled = []sns.Stalled{{Jobs: 3, BreakerOpen: true}, {Jobs: 4, BreakerOpen: true}, {Jobs: 9, Paused: true, BreakerOpen: true}}
		}, "circuit-breaker-open t, subscription-paused t", "2 subscriptions behind an open circuit breaker, with 7 pending"},
		{"in time", func(w *world) { wait(w.q, 2*time.Minute) }, "", ""},
		{"late", func(w *world) { wait(w.q, 121*time.Second) }, "late q", ""},
		{"delayed by design", func(w *world) { wait(w.q, 16*time.Minute); w.q.Delay = 15 * time.Minute }, "", ""},
		{"unread", func(w *world) { wait(w.q, 5*time.Minute) }, "unread q", "5 minutes"},
		{"read slowly", func(w *world) { wait(w.q, time.Hour); w.q.Activity.LastReceiveAt = now }, "late q", ""},
		{"behind a locked group", func(w *world) { wait(w.q, time.Hour); w.q.InFlight = 1 }, "late q", ""},
		{"receives are not known", func(w *world) { wait(w.q, time.Hour); w.StateVersion = 3 }, "late q", ""},
		{"poison", func(w *world) { w.q.InFlight, w.q.Poison = 1, sqs.PoisonCensus{Count: 1, OldestSentAt: now} }, "poison q", "--state inflight"},
		{"below the limit", func(w *world) { w.q.InFlight = 79 }, "", ""},
		{"near the limit", func(w *world) { w.q.InFlight = 80 }, "in-flight-limit q", ""},
		{"below the quotas", func(w *world) { w.q.Delayed = 79; w.limit(own, 79, 100, 100) }, "", ""},
		{"near the quotas", func(w *world) { w.q.Delayed = 80; w.limit(own, 80, 100, 100) }, "storage-quota-near " + own + ", storage-quota-near q", "quota of 100"},
		{"account is full", func(w *world) { w.limit(own, 100, 100, 0) }, "storage-quota-reached " + own, "queue list --account " + own},
		{"queue is full", func(w *world) { w.q.Delayed = 5; w.limit(own, 5, 0, 5) }, "storage-quota-reached t, storage-quota-reached q", own + "/q"},
		{"dead letters over the quota", func(w *world) { w.dlq.Delayed = 6; w.limit(own, 6, 0, 5) }, "storage-quota-near dead", "6 messages"},
		{"quota of another account", func(w *world) { w.q.Delayed = 5; w.limit(other, 0, 5, 5) }, "", ""},
		{"dead letters", func(w *world) { wait(w.dlq, 13*day); w.dlq.Poison.Count = 1 }, "dead-letters dead", "1 dead letter."},
		{"expiring", func(w *world) { wait(w.dlq, 13*day+time.Hour) }, "expiring dead, dead-letters dead", "in 23 hours. The retention period is already"},
		{"short retention", func(w *world) { w.q.Retention = time.Minute; wait(w.q, 54*time.Second) }, "", ""},
		{"its last tenth", func(w *world) { w.q.Retention = time.Minute; wait(w.q, 55*time.Second) }, "expiring q", "1209600"},
		{"task failed", func(w *world) { wait(w.dlq, 0); w.dlq.TaskFailure = "Why" }, "move-task-failed dead, dead-letters dead", "Why"},
		{"task failed, nothing left", func(w *world) { w.dlq.TaskFailure = "Why" }, "", ""},
		{"heartbeats", func(w *world) { w.q.Activity.Processing.P99 = time.Minute }, "", ""},
		{"heartbeats and deferrals", func(w *world) { w.q.Activity.Processing.P99, w.q.Activity.LapsedLeases = time.Minute, 12 }, "", ""},
		{"slow", func(w *world) {
			w.q.Activity.Processing.P99, w.q.Activity.LapsedLeases, w.q.Activity.OutdatedDeletes = 7*time.Hour, 1, 1
		}, "short-visibility q", "q VisibilityTimeout=43200"},
		{"late heartbeats", func(w *world) {
			w.q.Activity.Processing.P99, w.q.Activity.LapsedLeases, w.q.Activity.OutdatedChanges = time.Minute, 1, 1
		}, "short-visibility q", "q VisibilityTimeout=120"},
		{"four receives", func(w *world) { w.q.MaxReceiveCount = 4 }, "few-receives q", ""},
		{"its own target", func(w *world) { w.q.DeadLetterTarget, w.q.MaxReceiveCount = w.q.Queue, 9 }, "no-dead-letter-queue q", "--max-receive-count 9 "},
		{"it is there already", func(w *world) { w.addQueue("x"); w.addQueue("x-dlq") }, "no-dead-letter-queue x", "--dead-letter-queue=x-dlq "},
		{"name is taken", func(w *world) {
			w.addQueue("x")
			w.addQueue("x-dlq").RedriveAllow = &sqs.RedriveAllowPolicy{Permission: sqs.DenyAll}
		}, "no-dead-letter-queue x", " x-dlq-2 MessageRetentionPeriod="},
		{"both 14 days", func(w *world) { w.q.Retention = 14 * day }, "short-dead-letter-retention q", "q MessageRetentionPeriod=1036800"},
		{"narrow dead-letter queue", func(w *world) { w.dlq.MaxSize-- }, "size-limit dead", "1048576"},
		{"policies enforced", func(w *world) { w.PoliciesEnforced = true }, "topic-kept-out q, topic-kept-out dead", "queue set --account " + own},
		{"access enforced", func(w *world) { w.AccessEnforced = true }, "topic-kept-out q, topic-kept-out dead", "--allow-topic arn:aws:sns:"},
		{"denied", func(w *world) { w.q.Policy = `{"Statement":` + statement + `}` }, "topic-kept-out q", "A Deny statement applies"},
		{"policy that cannot be set again", func(w *world) {
			w.q.Policy = `{"Statement":{"Effect":"Allow","Principal":"*","Action":"sqs:GetQueueUrl"}}`
		}, "topic-kept-out q", "not valid in a new policy"},
		{"full policy", func(w *world) {
			w.q.Policy = `{"Statement":[` + strings.Repeat(statement+",", 19) + statement + `]}`
		}, "topic-kept-out q", "21 statements"},
		{"other region", func(w *world) { w.route.Queue.Region = "us-east-2" }, "subscribed-queue-gone t", `"us-east-2", but this cluster's region (--region) is "eu-west-1"`},
		{"subscription's target gone", func(w *world) { w.route.DeadLetters.Name = "x" }, "dead-letter-queue-gone t", " x MessageRetentionPeriod="},
		{"too many", func(w *world) { w.topic.Confirmed = 7 }, "not-examined t", "1 of the topic's 7"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld()
			tt.change(w)
			var got []string
			for i, f := range w.findings() {
				got = append(got, f.Kind+" "+f.Subject.Name)
				if i == 0 && !strings.Contains(f.Text+" "+f.Command, tt.says) {
					t.Errorf("got %+v, want %q in it", f, tt.says)
				}
			}
			if strings.Join(got, ", ") != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestRetentionIsNotShortenedOverOldMessages(t *testing.T) {
	w := newWorld()
	w.q.Retention = 14 * day
	wait(w.q, 12*day)
	if f := w.findings()[1]; f.Kind != "short-dead-letter-retention" || f.Command != "" {
		t.Errorf("got %+v, want advice without a command", f)
	}
}

func TestStrangerLearnsNothingAndIsNotLetIn(t *testing.T) {
	w := newWorld()
	w.topic.Topic.Account, w.route.Owner, w.route.Queue = other, other, sns.QueueARN{}
	there := w.findings()
	w.Queues = nil
	if gone := w.findings(); !slices.Equal(there, gone) || len(gone) != 1 || gone[0].Subject.Account != other {
		t.Errorf("got %+v with the queue and %+v without, want the same one for the stranger", there, gone)
	}
}

func TestFirstPolicyKeepsOwnTopicsIn(t *testing.T) {
	w := newWorld()
	w.addTopic("foreign", "q").Topic.Account = other
	found := w.findings()
	f := found[slices.IndexFunc(found, func(f trouble.Finding) bool { return f.Subject.Name == "q" })]
	if !strings.Contains(f.Command, own+":t") || !strings.Contains(f.Command, other+":foreign") {
		t.Errorf("got %s, want both topics in it", f.Command)
	}
}

func TestSinceFirstSeen(t *testing.T) {
	var report *trouble.Report
	for _, step := range []struct {
		at, since time.Duration
		ready     bool
	}{{0, 0, false}, {time.Minute, 0, false}, {2 * time.Minute, 0, true}, {3 * time.Minute, 3 * time.Minute, false}, {day, day, false}} {
		w := newWorld()
		w.Now, w.node.Ready = now.Add(step.at), step.ready
		if report = trouble.Examine(w.Facts, report); step.ready {
			continue
		}
		if f := report.Select(everything()).Findings[0]; f.SinceMS != int64(now.Add(step.since)) || !f.OrEarlier {
			t.Errorf("at %v: got %+v, want since %v or earlier", step.at, f, step.since)
		}
	}
}

// crowd returns a world with 10,000 unconsumed queues, each with a topic and a policy but no dead-letter queue.
func crowd() *world {
	w := newWorld()
	for i := range 10_000 {
		name := fmt.Sprint("q", i)
		q := w.addQueue(name)
		wait(q, time.Hour+time.Duration(i)*time.Second)
		q.Policy = policy.AdmitTopics("", "*", []string{sns.TopicARN(region, w.addTopic(name, name).Topic)})
	}
	return w
}

func TestOnlyTheSelectedAreWritten(t *testing.T) {
	w, query := crowd(), everything()
	report := trouble.Examine(w.Facts, nil)
	query.Limit, query.Severities = 3, []trouble.Severity{trouble.Warning}
	var s trouble.Selection
	if n := testing.AllocsPerRun(1, func() { s = report.Select(query) }); n > 200 {
		t.Errorf("got %v allocations, want those of three findings", n)
	}
	if len(s.Findings) != 3 || s.More != 9997 || s.Counts[trouble.Advice] != 10_000 || s.Counts[trouble.Critical] != 0 {
		t.Fatalf("got %+v", s)
	}
	if f := s.Findings[0]; f.SinceMS != int64(w.Queues[len(w.Queues)-1].OldestSentAt) || f.OrEarlier {
		t.Errorf("got %+v first, want the oldest", f)
	}
}

func BenchmarkExamine(b *testing.B) {
	facts := crowd().Facts
	report := trouble.Examine(facts, nil)
	for b.Loop() {
		report = trouble.Examine(facts, report)
		report.Select(everything())
	}
}

func TestDeadLettersFindingNamesTheRedriveCommandThatWorks(t *testing.T) {
	for _, tt := range []struct{ queue, subscription bool }{{true, false}, {false, true}, {true, true}} {
		w := newWorld()
		wait(w.dlq, 0)
		if !tt.queue {
			w.q.DeadLetterTarget = sqs.QueueKey{}
		}
		if !tt.subscription {
			w.route.DeadLetters = sns.QueueARN{}
		}
		text := w.findings()[0].Text
		topicRedrive := "holdfast topic redrive " + sns.TopicARN(region, w.topic.Topic) + ":"
		if strings.Contains(text, "holdfast queue redrive") != tt.queue || strings.Contains(text, topicRedrive) != tt.subscription {
			t.Errorf("sources %+v: got %q", tt, text)
		}
	}
}
