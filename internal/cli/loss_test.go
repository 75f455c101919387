package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// doctor runs "doctor queues --only trouble" for the story's topic and queue.
func (s *story) doctor(code int) string {
	s.Helper()
	return command(s.T, code, "doctor", "queues", "--only", "trouble", "--prefix", s.name, "--admin", s.broker.Admin)
}

func TestDeliveryTroubleIsReported(t *testing.T) {
	t.Parallel()
	tellStories(t, serveStories(t), map[string]func(*story){
		"webhook returns 404 without a dead-letter queue": storyLostDeliveries,
		"circuit breaker opens":                           storyOpenBreaker,
		"paused subscription is deleted":                  storyPausedAndDeleted,
		"publish to a phone number":                       storyUnsentSMS,
	})
}

func storyLostDeliveries(s *story) {
	h, arn := s.confirmedWebhook("RedrivePolicy", "{}")
	s.doctor(0)
	h.respond(http.StatusNotFound, "")
	for range 20 {
		s.publish("m")
	}
	s.settle()

	finding := "critical: topic 000000000000/" + s.name + ": deliveries-lost"
	s.contains(s.doctor(1), finding, "Dropped 20 messages", arn, "permanent failure", "no dead-letter queue")
	status := command(s.T, 0, "status", "--admin", s.broker.Admin)
	s.contains(strings.Join(strings.Fields(status), " "), finding, "lost messages 20 ", "20 undeliverable")
	s.contains(s.look("/status"), `"lost":20`)
	s.contains(s.look("/console/"), "Dropped 20 messages", "critical")
	s.contains(s.look("/metrics"), `holdfast_dropped_messages_total{cause="undeliverable"} 20`,
		`holdfast_sns_findings{account="000000000000",kind="deliveries-lost",topic="`+s.name+`"} 1`)
	s.contains(s.logged("messages for a subscription were lost"), `"dead_letter_queue":"none"`)
}

func storyOpenBreaker(s *story) {
	h, arn := s.confirmedWebhook()
	h.respond(http.StatusServiceUnavailable, "")
	for range 5 {
		s.publish("m")
	}
	s.await("the finding", func() bool {
		return strings.Contains(s.look("/trouble?fresh=true&prefix="+s.name), "circuit-breaker-open")
	})
	s.contains(s.doctor(1), "warning: ", "5 pending deliveries", arn)
}

func storyPausedAndDeleted(s *story) {
	_, arn := s.confirmedWebhook()
	s.run(0, "pause", arn)
	s.publish("m")
	s.publish("m")
	s.contains(s.doctor(1), "subscription-paused", "2 pending deliveries", "holdfast topic resume "+arn)
	_, err := s.sns.Unsubscribe(s.Context(), &sns.UnsubscribeInput{SubscriptionArn: &arn})
	s.must(err)
	s.contains(s.doctor(1), "deliveries-discarded", "Dropped 2 messages", "0 critical, 1 warning")
}

func storyUnsentSMS(s *story) {
	_, err := s.sns.Publish(s.Context(), &sns.PublishInput{PhoneNumber: new("+12025550123"), Message: new("m")})
	s.must(err)
	s.contains(s.look("/trouble?fresh=true"), `"kind":"sms-not-sent"`, `"type":"node"`, "PhoneNumber")
	s.contains(command(s.T, 1, "doctor", "--only", "trouble", "--admin", s.broker.Admin), "warning: node n1: sms-not-sent")
	s.contains(s.look("/metrics"), "holdfast_sns_unsent_sms_total 1")
}

func TestDoctorReportsFailingBackups(t *testing.T) {
	t.Parallel()
	backups := filepath.Join(t.TempDir(), "backups")
	s := serve(t, t.TempDir(), "--backup-every", "1s", "--backup-dir", backups)
	command(t, 0, "doctor", "--admin", s.Admin)
	for os.RemoveAll(backups) != nil || os.WriteFile(backups, nil, 0o600) != nil { // retry, because a running backup may interfere
		time.Sleep(10 * time.Millisecond)
	}
	for end := time.Now().Add(time.Minute); !strings.Contains(command(t, 0, "status", "--admin", s.Admin), "backup-failing"); {
		if time.Now().After(end) {
			t.Fatal("status shows no failing backup")
		}
		time.Sleep(100 * time.Millisecond)
	}
	testenv.Contains(t, command(t, cmdutil.ExitNo, "doctor", "--admin", s.Admin), "warning: node n1: backup-failing")
	command(t, 0, "doctor", "queues", "--admin", s.Admin)
}
