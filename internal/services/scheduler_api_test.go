package services_test

import (
	"bytes"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const schedulerPrefix = "arn:aws:scheduler:us-east-1:" + account + ":"

// scheduleBody returns the request body for a schedule in the group "g" that is due in the far future.
func scheduleBody(target string, targetMembers ...string) string {
	return `{"GroupName":"g","ScheduleExpression":"at(2199-01-01T00:00:00)","FlexibleTimeWindow":{"Mode":"OFF"},"Target":{` +
		strings.Join(append(targetMembers, `"Arn":"`+target+`"`, `"RoleArn":"arn:aws:iam::`+account+`:role/r"`), ",") + "}}"
}

func (m *member) scheduler(key sigv4.Credentials, method, path, body, want string) {
	m.t.Helper()
	m.send(key, "scheduler", method, path, body, want)
}

func TestSchedulerRequestsAreAuthorizedAndAudited(t *testing.T) {
	m := startLambda(t)
	m.scheduler(rootKey, "POST", "/schedule-groups/g", `{"Tags":[{"Key":"team","Value":"a"}]}`, `^200 `)
	const everything, allowed = `{"Effect":"Allow","Action":"*","Resource":"*"}`, `^200 `
	body, tags, tagged := scheduleBody(queuePrefix+"q", `"Input":"secret"`), `{"Tags":[{"Key":"k","Value":"v"}]}`, "/tags/"+url.QueryEscape(schedulerPrefix+"schedule-group/g")

	for _, c := range []struct{ action, resource, method, path, body string }{
		{"scheduler:CreateSchedule", schedulerPrefix + "schedule/g/s", "POST", "/schedules/s", body},
		{"scheduler:GetSchedule", schedulerPrefix + "schedule/g/s", "GET", "/schedules/s?groupName=g", ""},
		{"scheduler:UpdateSchedule", schedulerPrefix + "schedule/g/s", "PUT", "/schedules/s", body},
		{"sqs:SendMessage", queuePrefix + "q", "POST", "/schedules/t", body},
		{"sqs:SendMessage", queuePrefix + "long", "PUT", "/schedules/s", scheduleBody(queuePrefix+"q", `"DeadLetterConfig":{"Arn":"`+queuePrefix+`long"}`)},
		{"sns:Publish", "arn:aws:sns:us-east-1:" + account + ":t", "PUT", "/schedules/s", scheduleBody("arn:aws:sns:us-east-1:" + account + ":t")},
		{"lambda:InvokeFunction", lambdaPrefix + "function:f", "PUT", "/schedules/s", scheduleBody(lambdaPrefix + "function:f")},
		{
			"events:PutEvents", "arn:aws:events:us-east-1:" + account + ":event-bus/default", "PUT", "/schedules/s",
			scheduleBody("arn:aws:events:us-east-1:"+account+":event-bus/default", `"EventBridgeParameters":{"DetailType":"t","Source":"s"}`),
		},
		{"scheduler:ListSchedules", schedulerPrefix + "schedule/*/*", "GET", "/schedules", ""},
		{"scheduler:ListSchedules", schedulerPrefix + "schedule/g/*", "GET", "/schedules?ScheduleGroup=g", ""},
		{"scheduler:DeleteSchedule", schedulerPrefix + "schedule/g/s", "DELETE", "/schedules/s?groupName=g", ""},
		{"scheduler:CreateScheduleGroup", schedulerPrefix + "schedule-group/h", "POST", "/schedule-groups/h", ""},
		{"scheduler:TagResource", schedulerPrefix + "schedule-group/i", "POST", "/schedule-groups/i", tags},
		{"scheduler:GetScheduleGroup", schedulerPrefix + "schedule-group/g", "GET", "/schedule-groups/g", ""},
		{"scheduler:ListScheduleGroups", schedulerPrefix + "schedule-group/*", "GET", "/schedule-groups", ""},
		{"scheduler:DeleteScheduleGroup", schedulerPrefix + "schedule-group/h", "DELETE", "/schedule-groups/h", ""},
		{"scheduler:DeleteSchedule", schedulerPrefix + "schedule/i/*", "DELETE", "/schedule-groups/i", ""},
		{"scheduler:TagResource", schedulerPrefix + "schedule-group/g", "POST", tagged, tags},
		{"scheduler:ListTagsForResource", schedulerPrefix + "schedule-group/g", "GET", tagged, ""},
		{"scheduler:UntagResource", schedulerPrefix + "schedule-group/g", "DELETE", tagged + "?TagKeys=k", ""},
	} {
		m.allow(account, everything, `{"Effect":"Deny","Action":"`+c.action+`","Resource":"`+c.resource+`"}`)
		m.scheduler(userKey, c.method, c.path, c.body, `^403 AccessDeniedException {"Message":"User: .* perform: `+c.action+` on resource: `+regexp.QuoteMeta(c.resource))
		m.scheduler(sigv4.Credentials{}, c.method, c.path, c.body, `^403 MissingAuthenticationTokenException `)
		m.allow(account, everything)
		m.scheduler(userKey, c.method, c.path, c.body, allowed) // a successful create or delete also proves that the denied request had no effect
	}

	m.allow(account, `{"Effect":"Allow","Action":"scheduler:*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"a"}}}`)
	m.scheduler(userKey, "GET", "/schedules/t?groupName=g", "", allowed)
	m.scheduler(userKey, "DELETE", tagged+"?TagKeys=team", "", allowed)
	m.scheduler(userKey, "GET", "/schedules/t?groupName=g", "", `^403 `)

	testenv.Must(t, m.audit.Close(t.Context()))
	for _, want := range []string{
		`"CreateSchedule".*"userName":"u".*"scheduleExpression":"at.*"arn":"` + queuePrefix + `q".*"scheduleArn":"` + schedulerPrefix + `schedule/g/s"`,
		`"DeleteScheduleGroup".*"errorCode":"AccessDenied".*` + schedulerPrefix + `schedule-group/h"`,
		`"UntagResource".*"tagKeys":\["team"\]`,
	} {
		if !regexp.MustCompile(`"eventSource":"scheduler.amazonaws.com","eventName":` + want).Match(m.trail.Bytes()) {
			t.Errorf("got no event with %s in the audit log", want)
		}
	}
	if bytes.Contains(m.trail.Bytes(), []byte("secret")) {
		t.Error("the audit log has an Input")
	}
}

func TestSchedulerPathsAreSharedWithOtherProtocols(t *testing.T) {
	m := startLambda(t)
	const listed = `^200 .*/long`
	for _, key := range []sigv4.Credentials{rootKey, {}} {
		for _, path := range []string{"/schedules/q", "/tags/q"} {
			m.send(key, "sqs", "POST", path, "Action=ListQueues", listed, "Content-Type", "application/x-www-form-urlencoded")
			m.send(key, "sqs", "GET", path+"?Action=ListQueues", "", listed)
			m.send(key, "sqs", "POST", path, "{}", listed, "X-Amz-Target", "AmazonSQS.ListQueues")
		}
		m.scheduler(key, "GET", "/schedules", "", `^200  {"Schedules":\[\]}$`)
		m.scheduler(key, "PUT", "/schedule-groups/g", "", `^400 UnknownOperationException `)
		m.scheduler(key, "GET", "/schedules?MaxResults=x", "", `^400 SerializationException .*MaxResults`)
		m.scheduler(key, "POST", "/schedules/s", `{"Target":1}`, `^400 SerializationException `)
		m.scheduler(key, "POST", "/schedules/s", `{}`, `^400 ValidationException {"Message":"3 validation errors`)
		m.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	}
}

func TestPipesAreRejectedByName(t *testing.T) {
	m := startLambda(t)
	const rejected = `^400 .*ValidationException.*EventBridge Pipes is not supported by Holdfast`
	for range 2 { // first with access enforcement, then without
		m.send(rootKey, "pipes", "GET", "/v1/pipes", "", rejected)
		m.send(rootKey, "pipes", "POST", "/v1/pipes/p", `{"Source":"s"}`, rejected, "Content-Type", "application/json")
		m.send(rootKey, "pipes", "POST", "/v1/pipes/p/start", "", rejected)
		m.send(rootKey, "pipes", "GET", "/tags/p", "", rejected)
		m.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	}
	const listed = `^200 .*/long`
	for _, service := range []string{"sqs", "pipes"} { // without enforcement, a signature for any service is accepted
		m.send(rootKey, service, "POST", "/v1/pipes", "Action=ListQueues", listed, "Content-Type", "application/x-www-form-urlencoded")
		m.send(rootKey, service, "GET", "/v1/pipes?Action=ListQueues", "", listed)
		m.send(rootKey, service, "POST", "/v1/pipes", "{}", listed, "X-Amz-Target", "AmazonSQS.ListQueues")
	}
}

func TestSchedulesSurviveFailoverAndRestore(t *testing.T) {
	list := services.All()
	members := startCluster(t, list)
	members[0].seedLambda().scheduler(rootKey, "POST", "/schedule-groups/g", "", `^200 `)
	members[1].scheduler(rootKey, "POST", "/schedules/s", scheduleBody(queuePrefix+"q"), `^200 `)
	var want string
	for i, m := range members { // each member reads what another has just written
		input := fmt.Sprintf(`"Input":"%d"`, i)
		m.scheduler(rootKey, "PUT", "/schedules/s", scheduleBody(lambdaPrefix+"function:f", input), `^200 `)
		want = `^200 .*` + input
		members[(i+1)%3].scheduler(rootKey, "GET", "/schedules/s?groupName=g", "", want)
	}

	stream, err := members[0].node.Backup(t.Context())
	testenv.Must(t, err)
	defer stream.Close()
	reader, err := backup.NewReader(stream)
	testenv.Must(t, err)
	reader.Services = list.Registry()
	dir := t.TempDir()
	made, err := backup.Restore(t.Context(), reader, dir, "n1")
	testenv.Must(t, err)
	restored := startMember(t, list, cluster.Config{DataDir: dir})
	restored.scheduler(rootKey, "GET", "/schedules/s?groupName=g", "", want)
	if resumed, err := restored.node.ResumeAll(t.Context()); made.Paused != 1 || resumed != 1 || err != nil {
		t.Errorf("got %d paused and %d resumed, %v; want 1", made.Paused, resumed, err)
	}

	var leader int
	await(t, "a leader", func() bool {
		leader = slices.IndexFunc(members, func(m *member) bool { return m.node.Status().Role == "leader" })
		return leader >= 0
	})
	testenv.Must(t, members[leader].node.Close())
	members[(leader+1)%3].scheduler(rootKey, "GET", "/schedules/s?groupName=g", "", want)
}
