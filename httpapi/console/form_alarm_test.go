package console_test

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

const (
	depthPage = "/alarm?account=" + ownAccount + "&name=depth"
	// depthAlarm has members that the form does not show or could not reproduce.
	depthAlarm = `{"AlarmName":"depth","Namespace":"Shop","MetricName":"Depth","Statistic":"Sum","Period":60,"Unit":"Count",
		"Dimensions":[{"Name":"a=b","Value":"c "}],"EvaluationPeriods":3,"Threshold":5,"ComparisonOperator":"LessThanThreshold",
		"ActionsEnabled":false,"AlarmDescription":"two\nlines","OKActions":["` + newsARN + `"],"Tags":[{"Key":"team","Value":"desk"}]}`
	doubledDepth = `[{"Id":"e","Expression":"m*-2"},{"Id":"m","ReturnData":false,"MetricStat":{"Period":60,"Stat":"Sum",
		"Metric":{"Namespace":"Shop","MetricName":"Depth","Dimensions":[{"Name":"a=b","Value":"c "}]}}}]`
)

func (s *site) cloudWatch(action, body string) *page {
	s.t.Helper()
	return s.do("POST", s.api, body, "Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "GraniteServiceVersion20100801."+action,
		"Authorization", strings.Replace(anySignature, "/sns/", "/monitoring/", 1)).want(200)
}

func (s *site) describedAlarms() *page { return s.cloudWatch("DescribeAlarms", "{}") }

// pressDirect submits the form of a button that needs no confirmation.
func (s *site) pressDirect(p *page, label string) *page {
	s.t.Helper()
	found := regexp.MustCompile(`action="([^"]*)"><button>` + label + `<`).FindStringSubmatch(p.content())
	if found == nil {
		s.t.Fatalf("want a button %q in:\n%s", label, p.content())
	}
	target, err := p.URL.Parse(html.UnescapeString(found[1]))
	s.must(err)
	return s.do("POST", target.String(), "", "Content-Type", formType)
}

func TestCreateAlarmFromAQueueOrTopic(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.sns("CreateTopic", "Name", "news")
	s.sns("CreateTopic", "Name", "other")
	s.click(s.get(newsPath), "Create alarm").want(200, "TopicName=news", `value="AWS/SNS"`, `"Sum" selected`)
	form := s.click(s.get(s.queue("orders").page), "Create alarm").want(200, `<option value="news">`, `<option value="ApproximateAgeOfOldestMessage">`)
	typed := []string{"AlarmName", "<i>", "Threshold", "0.5", "AlarmActions", "news, other"}
	for name, value := range map[string]string{
		"Threshold": "many", "Period": "61", "DatapointsToAlarm": "2", "Dimensions": "orders", "OKActions": "a!", "Namespace": "",
		"Metrics": `[{"Id":"e","Expression":"1+"}]`, "Account": "1", "AlarmName": "",
	} {
		s.submit(form, append(typed, name, value)...).want(400, `value="news, other"`).pointsAt(t, name)
	}
	for range 2 { // simulates a double click
		s.submit(form, typed...).want(200, "Alarm created")
	}
	s.submit(form, append(typed, "Threshold", "7")...).want(409, "already exists").pointsAt(t, "AlarmName")
	s.describedAlarms().want(200, `"Threshold":0.5`, `["`+newsARN+`",`, `{"Name":"QueueName","Value":"orders"}`)

	for range 2 {
		s.submit(form, "AlarmName", "math", "Threshold", "1.0", "Metrics", doubledDepth).want(200, "Alarm created")
	}
	s.describedAlarms().want(200, `"Expression":"m*-2"`)
}

func TestEditAlarmKeepsWhatItDoesNotChange(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.cloudWatch("PutMetricAlarm", depthAlarm)
	form := s.click(s.get(depthPage), "Edit")
	s.submit(form).want(200, "Alarm unchanged")
	s.cloudWatch("PutMetricAlarm", strings.Replace(depthAlarm, `"EvaluationPeriods":3`, `"EvaluationPeriods":4`, 1))
	s.submit(form, "Threshold", "-1", "Dimensions", "a=b=c \r\nd = e").want(200, "Alarm updated")
	s.describedAlarms().want(200, `"Threshold":-1`, `"EvaluationPeriods":4`, `"Unit":"Count"`, `"ActionsEnabled":false`, `"two\nlines"`, newsARN,
		`[{"Name":"a=b","Value":"c "},{"Name":"d","Value":"e"}]`).lacks("TreatMissingData")
	s.get(depthPage).want(200, "desk")

	s.submit(form, "Metrics", doubledDepth, "OKActions", "").want(200)
	math := s.click(s.get(depthPage), "Edit").want(200, "m*-2").lacks(`name="Namespace"`)
	s.submit(math, "Metrics", "").want(400).pointsAt(t, "Metrics")
	s.submit(math, "Threshold", "9").want(200)
	s.describedAlarms().want(200, `"Threshold":9`, "m*-2").lacks(newsARN)

	s.cloudWatch("DeleteAlarms", `{"AlarmNames":["depth"]}`)
	s.submit(form, "Threshold", "77").want(404, "does not exist", `value="77"`)
	s.describedAlarms().lacks("depth")
}

func TestEnableDisableAndDeleteAlarm(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.cloudWatch("PutMetricAlarm", depthAlarm)
	disabled := s.get(depthPage).want(200, "Actions are disabled", "the state becomes INSUFFICIENT_DATA")
	s.pressDirect(disabled, "Enable actions").want(200, "Alarm actions enabled")
	s.describedAlarms().want(200, `"ActionsEnabled":true`)
	s.pressDirect(s.get(depthPage), "Disable actions")
	s.describedAlarms().want(200, `"ActionsEnabled":false`)
	confirmation := s.click(disabled, "Delete…")
	for range 2 {
		s.submit(confirmation).want(200, "Alarm deleted")
	}
	s.pressDirect(disabled, "Enable actions").want(404)
}

func TestAlarmGraphShowsTheEvaluatedSeriesToThoseWhoMayReadIt(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.cloudWatch("PutMetricAlarm", depthAlarm)
	s.get(depthPage).want(200, "no datapoints yet", "Threshold: 5<")
	now := s.node.Now()
	for _, minutesAgo := range []time.Duration{6, 5, 5, 2} {
		s.cloudWatch("PutMetricData", fmt.Sprintf(`{"Namespace":"Shop","MetricData":[{"MetricName":"Depth","Unit":"Count",
			"Dimensions":[{"Name":"a=b","Value":"c "}],"Value":4,"Timestamp":%d}]}`, now.Add(-minutesAgo*time.Minute)/1000))
	}
	shown := s.get(depthPage).want(200, "Sum of Depth", "<td>8</td>", `class="threshold" d="M0 50H100"`)
	if !regexp.MustCompile(`"series-0" d="M[\d.]+ 60h0L[\d.]+ 20M[\d.]+ 60h0"`).MatchString(shown.HTML) {
		t.Errorf("want a line from 4 to 8, a gap and a 4 in:\n%s", shown.content())
	}
	s.submit(s.click(shown, "Edit"), "Metrics", doubledDepth).want(200)
	s.serve(s.newPort(readsOnly))
	s.get(depthPage).want(200, "<figcaption>m*-2", "<td>-16</td>", "<button disabled>Edit")

	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "holdfast:Read", "cloudwatch:DescribeAlarms")
	s.get(depthPage).want(200, "The graph is not shown", "cloudwatch:GetMetricData", "<button disabled>Delete").lacks("<svg class=\"plot")
	s.submit(s.get(strings.Replace(depthPage, "?", "/edit?", 1)), "Threshold", "1").want(403, "cloudwatch:PutMetricAlarm")
	s.post(strings.Replace(depthPage, "?", "/delete?", 1), nil).want(403, "cloudwatch:DeleteAlarms")
	s.signInAs(ownAccount, "holdfast:Read", "cloudwatch:DescribeAlarms", "cloudwatch:GetMetricData")
	s.get(depthPage).want(200, "<td>-16</td>")
}

func TestAlarmFormRejectsNamesThatNoQueueOrTopicCanHave(t *testing.T) {
	s := newSiteWith(t, services.All())
	form, typed := s.get("/alarms/create?queue=q"), []string{"AlarmName", "depth", "Threshold", "1"}
	s.submit(form, append(typed, "Dimensions", "QueueName=127.0.0.1:21300/000000000000/dead")...).want(400, "valid queue name").pointsAt(t, "Dimensions")
	s.submit(form, append(typed, "Namespace", "AWS/SNS", "Dimensions", "TopicName="+newsARN)...).want(400, "valid topic name").pointsAt(t, "Dimensions")
	asQueue := strings.NewReplacer("Shop", "AWS/SQS", "a=b", "QueueName")
	s.submit(form, append(typed, "Metrics", asQueue.Replace(doubledDepth))...).want(400, "valid queue name").pointsAt(t, "Metrics")
	s.submit(form, append(typed, "Namespace", "Shop", "Dimensions", "QueueName=a b")...).want(200, "Alarm created")

	s.cloudWatch("PutMetricAlarm", asQueue.Replace(depthAlarm))
	s.submit(s.click(s.get(depthPage), "Edit"), "Threshold", "2").want(200, "Alarm updated")
}
