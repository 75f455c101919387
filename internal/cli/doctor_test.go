package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/cmdutil"
)

func (p *patient) queue(name string, attributes map[string]string) string {
	p.t.Helper()
	return createQueue(p.t, p.served, name, attributes)
}

func (p *patient) deleteQueue(url string) {
	p.t.Helper()
	_, err := p.SQS.DeleteQueue(p.t.Context(), &sqs.DeleteQueueInput{QueueUrl: &url})
	p.must(err)
	p.pass(2 * time.Minute) // wait until the queue name can be reused
}

// topicInto creates a topic with a subscribed queue, and returns a function that publishes to the topic.
func (p *patient) topicInto(name, queue string) (publish func()) {
	p.t.Helper()
	topic := createTopic(p.t, p.sns, name, nil)
	subscribe(p.t, p.served, p.sns, topic, queue, nil)
	return func() {
		_, err := p.sns.Publish(p.t.Context(), &sns.PublishInput{TopicArn: &topic, Message: &name})
		p.must(err)
	}
}

func (p *patient) wantMessages(url string, want int) {
	p.t.Helper()
	if got := len(receive(p.t, p.served, url, 10)); got != want {
		p.t.Errorf("%s: got %d messages, want %d", url, got, want)
	}
}

func deadLettersTo(queue string, receives int) map[string]string {
	return map[string]string{"RedrivePolicy": fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%d}`, testQueueARN(queue), receives)}
}

func TestDoctorsCommandsCure(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]func(*testing.T, *patient){
		"awkward name": func(t *testing.T, p *patient) {
			p.queue("-"+strings.Repeat("x", 74)+".fifo", map[string]string{"FifoQueue": "true"})
			command(t, cmdutil.ExitNo, "doctor", "queues", "--admin", p.Admin)
			command(t, 0, "doctor", "queues", "--admin", p.Admin, "--only", "trouble")
			p.cure("no-dead-letter-queue")
			p.contains(command(t, 0, "doctor", "queues", "--admin", p.Admin), "no findings")
		},
		"dead-letter queue": func(t *testing.T, p *patient) {
			dead := p.queue("dead", nil)
			source := p.queue("q", deadLettersTo("dead", 4))
			p.cure("short-dead-letter-retention")
			p.cure("few-receives")
			p.contains(getAttributes(t, p.served, source)["RedrivePolicy"], deadLettersTo("dead", 5)["RedrivePolicy"])
			p.deleteQueue(dead)
			p.cure("dead-letter-queue-gone")
			p.contains(p.doctor(), "no findings")
		},
		"consumers": func(t *testing.T, p *patient) {
			q := p.queue("q", nil)
			send(t, p.served, q, "slow")
			handle := receive(t, p.served, q, 1)[0].ReceiptHandle
			p.pass(40 * time.Second)
			_, err := p.SQS.DeleteMessage(t.Context(), &sqs.DeleteMessageInput{QueueUrl: &q, ReceiptHandle: handle})
			p.must(err)
			p.cure("short-visibility")
			send(t, p.served, q, "forgotten")
			p.pass(3*cmdutil.Day + time.Hour)
			p.cure("unread")
			p.cure("expiring")
			p.pass(time.Second)
			p.wantMessages(q, 1)
		},
		"policy": func(t *testing.T, p *patient) {
			const kept = `{"Id":"it's $(exit) ` + "`x` \u202e é 📦" + ` <&> \\ !",` +
				`"Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:GetQueueUrl","Resource":"*"}`
			q := p.queue("q", map[string]string{"Policy": kept + "]}", "MaximumMessageSize": "1024"})
			publishA, publishB := p.topicInto("a", "q"), p.topicInto("b", "q")
			publishA()
			p.wantMessages(q, 0)
			p.cure("topic-kept-out")
			p.cure("size-limit")
			p.contains(getAttributes(t, p.served, q)["Policy"], kept)
			publishA()
			publishB()
			p.wantMessages(q, 2)
		},
		"subscription": func(t *testing.T, p *patient) {
			command(t, 0, "settings", "set", "queue-policies", "enforce", "--admin", p.Admin)
			q, publish := p.queue("q", nil), p.topicInto("t", "q")
			p.cure("no-subscription-dead-letter-queue")
			p.deleteQueue(q)
			publish()
			p.contains(p.doctor(), "t-undelivered: dead-letters")
			p.cure("subscribed-queue-gone")
			publish()
			p.wantMessages(q, 1)
		},
		"encryption": func(t *testing.T, p *patient) {
			key := map[string]string{"KmsMasterKeyId": "alias/mine"}
			p.queue("q", key)
			p.cure("not-encrypted")
			createTopic(t, p.sns, "t", key)
			p.cure("not-encrypted")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, newPatient(t))
		})
	}
}

func TestDoctorShowsDeadLettersAndAFailedTask(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	dead := p.queue("-dead", nil)
	p.queue("q", deadLettersTo("-dead", 5))
	send(t, p.served, dead, "names no source")
	_, err := p.SQS.StartMessageMoveTask(t.Context(), &sqs.StartMessageMoveTaskInput{SourceArn: new(testQueueARN("-dead"))})
	p.must(err)
	p.await("the failure", func() bool {
		p.pass(time.Second)
		return strings.Contains(p.doctor(), "move-task-failed")
	})
	p.contains(p.shell(p.prescription("dead-letters")), "names no source")
	status := command(t, 0, "status", "--admin", p.Admin)
	p.contains(status, p.prescription("dead-letters"), "1 advice; to see all: holdfast doctor --admin")
	if strings.Contains(status, "advice: ") {
		t.Errorf("want advice only counted in:\n%s", status)
	}
}

func TestDoctorReadsAllPages(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	for i := range 260 {
		p.topicInto(fmt.Sprint("t", i), fmt.Sprint("q", i))
	}
	p.contains(p.doctor(), "0 critical, 0 warning, 520 advice; 420 not shown")
}

func TestDoctorNamesTheAdminPortOfTheNode(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	createQueue(t, s, "q", nil)
	if got := command(t, cmdutil.ExitNo, "doctor", "queues", "--json", "--admin", s.Admin); !strings.Contains(got, "--admin "+s.Admin+" ") {
		t.Errorf("want %s in %s", s.Admin, got)
	}
}

func TestDoctorWithoutASubcommandRunsAllChecks(t *testing.T) {
	s := serve(t, t.TempDir())
	createQueue(t, s, "q", nil)
	snsCall(t, s, "Publish", "PhoneNumber", "+12025550123", "Message", "m")
	t.Setenv(cmdutil.AdminVariable, s.Admin)
	wantMentioned(t, command(t, cmdutil.ExitNo, "doctor"), "node n1: sms-not-sent", "q: no-dead-letter-queue")
	wantMentioned(t, command(t, 0, "doctor", "--help"), "--only", "queues")
}

func TestDoctorFailsOnlyAtTheChosenSeverity(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	doctor := func(exit int, flags string) string {
		return command(t, exit, strings.Fields("doctor --admin "+s.Admin+" "+flags)...)
	}
	createQueue(t, s, "q", nil)
	doctor(cmdutil.ExitNo, "")
	wantMentioned(t, doctor(0, "--fail-on warning"), "advice: ")
	snsCall(t, s, "Publish", "PhoneNumber", "+12025550123", "Message", "m")
	doctor(cmdutil.ExitNo, "--fail-on warning --limit 1 --json")
	doctor(0, "--fail-on warning --only advice")
	wantMentioned(t, doctor(0, "--fail-on critical"), "warning: ")
	doctor(cmdutil.ExitUsage, "--fail-on error")
}

func TestStatusOfOtherNodes(t *testing.T) {
	for _, tt := range []struct {
		name, response string
		status, exit   int
		want           []string
	}{
		{"older", `{"node":"n1","ready":true,"members":[{"name":"n2"}]}`, 200, 0, []string{"node n2: member-down", "older version"}},
		{"not ready", `{"node":"n1"}`, 200, cmdutil.ExitNo, []string{"node n1: not-ready", "not checked: none of the queried nodes is ready"}},
		{"refusing", `{"error":"wrong scope"}`, 403, cmdutil.ExitNo, []string{"a node rejected the request at", "wrong scope"}},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(tt.status)
			fmt.Fprint(w, tt.response)
		})
		node := httptest.NewServer(mux)
		got := command(t, tt.exit, "status", "--admin", node.URL)
		node.Close()
		for _, want := range tt.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q in:\n%s", tt.name, want, got)
			}
		}
	}
}

func TestSuggestedCommandsOverrideTheAccountVariable(t *testing.T) {
	p := newPatient(t)
	p.queue("q", nil)
	p.topicInto("t", "q")
	line := p.prescription("no-subscription-dead-letter-queue")
	t.Setenv("HOLDFAST_ACCOUNT", "111111111111")
	p.shell(line)
}
