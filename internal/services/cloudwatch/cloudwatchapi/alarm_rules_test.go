package cloudwatchapi_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// startWithAlarmUser starts a node that enforces access. It returns root and user clients, and a policy setter.
func startWithAlarmUser(t *testing.T) (root, user *fixture, setPolicy func(statements ...string)) {
	root = startWithoutEvaluator(t, func(c *cluster.Config) { c.Seed.Access = raftfsm.PoliciesEnforce })
	key := sigv4.Credentials{ID: "AKIAUSER", Secret: "secret-of-the-user-key"}
	root.apply(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "u"}, iam.AddKey{Account: account, User: "u", ID: key.ID, Secret: iam.Secret{Data: key.Secret}},
	}})
	return root, root.as(key), func(statements ...string) {
		document := `{"Statement":[` + strings.Join(statements, ",") + `]}`
		root.apply(iam.Update{Changes: []iam.Change{iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: document}}})
	}
}

func TestAlarmActionsAreAuthorized(t *testing.T) {
	const tagged = `"ResourceARN":"` + alarmPrefix + `b"`
	root, user, setPolicy := startWithAlarmUser(t)
	root.expect("PutMetricAlarm", alarmInput("a"), "")
	for _, c := range []struct{ action, input, permission, resource string }{
		{"PutMetricAlarm", alarmInput("b"), "", alarmPrefix + "b"},
		{"PutMetricAlarm", alarmInput("b", `"Tags":[{"Key":"k","Value":"v"}]`), "cloudwatch:TagResource", alarmPrefix + "b"},
		{"PutMetricAlarm", alarmInput("b", pageOnAll, `"InsufficientDataActions":["`+topicPrefix+`t","`+topicPrefix+`u"]`), "sns:Publish", topicPrefix + "u"},
		{"DescribeAlarms", `{"AlarmNames":["a","b"]}`, "", alarmPrefix + "b"},
		{"DescribeAlarms", `{}`, "", alarmPrefix + "*"},
		{"DescribeAlarmsForMetric", `{"Namespace":"n","MetricName":"m"}`, "", alarmPrefix + "*"},
		{"DescribeAlarmHistory", `{"AlarmName":"b"}`, "", alarmPrefix + "b"},
		{"DescribeAlarmHistory", `{}`, "", alarmPrefix + "*"},
		{"SetAlarmState", stateInput("b", "OK"), "", alarmPrefix + "b"},
		{"DisableAlarmActions", `{"AlarmNames":["a","b"]}`, "", alarmPrefix + "b"},
		{"EnableAlarmActions", `{"AlarmNames":["a","b"]}`, "", alarmPrefix + "b"},
		{"TagResource", `{` + tagged + `,"Tags":[{"Key":"k","Value":"v"}]}`, "", alarmPrefix + "b"},
		{"UntagResource", `{` + tagged + `,"TagKeys":["k"]}`, "", alarmPrefix + "b"},
		{"ListTagsForResource", `{` + tagged + `}`, "", alarmPrefix + "b"},
		{"DeleteAlarms", `{"AlarmNames":["a","b"]}`, "", alarmPrefix + "b"},
	} {
		if c.permission == "" {
			c.permission = "cloudwatch:" + c.action
		}
		const everything = `{"Effect":"Allow","Action":["cloudwatch:*","sns:Publish"],"Resource":"*"}`
		setPolicy(everything, `{"Effect":"Deny","Action":"`+c.permission+`","Resource":"`+c.resource+`"}`)
		user.expectError(c.action, c.input, "AccessDenied", regexp.QuoteMeta(c.permission+" on resource: "+c.resource))
		if got := root.as(sigv4.Credentials{}).call(c.action, c.input); got.status/100 != 4 {
			t.Errorf("unsigned %s: got %d", c.action, got.status)
		}
		setPolicy(everything)
		user.expect(c.action, c.input, "")
	}
	user.expect("DeleteAlarms", `{"AlarmNames":[]}`, "")
}

func TestAlarmTagsAreConditionKeys(t *testing.T) {
	const resource = `"ResourceARN":"` + alarmPrefix + `a"`
	_, user, setPolicy := startWithAlarmUser(t)
	allowIf := func(condition string) {
		setPolicy(`{"Effect":"Allow","Action":"cloudwatch:*","Resource":"*","Condition":` + condition + `}`)
	}
	allowIf(`{"StringEquals":{"aws:RequestTag/team":"a"}}`)
	user.expectError("PutMetricAlarm", alarmInput("a", `"Tags":[{"Key":"team","Value":"b"}]`), "AccessDenied", ``)
	user.expect("PutMetricAlarm", alarmInput("a", `"Tags":[{"Key":"team","Value":"a"}]`), "")
	user.expect("TagResource", `{`+resource+`,"Tags":[{"Key":"team","Value":"a"}]}`, "")

	allowIf(`{"StringEquals":{"aws:ResourceTag/team":"a"}}`)
	user.expect("SetAlarmState", stateInput("a", "OK"), "")
	user.expect("UntagResource", `{`+resource+`,"TagKeys":["team"]}`, "")
	user.expectError("DeleteAlarms", `{"AlarmNames":["a"]}`, "AccessDenied", ``)

	allowIf(`{"ForAnyValue:StringEquals":{"aws:TagKeys":"free"}}`)
	user.expect("UntagResource", `{`+resource+`,"TagKeys":["free"]}`, "")
	user.expectError("UntagResource", `{`+resource+`,"TagKeys":["team"]}`, "AccessDenied", ``)
}

func TestAlarmActionsAreAConditionKey(t *testing.T) {
	const (
		allow = `{"Effect":"Allow","Action":["cloudwatch:*","sns:Publish"],"Resource":"*"`
		deny  = `{"Effect":"Deny","Action":"cloudwatch:PutMetricAlarm","Resource":"*"`
		t1    = `"` + topicPrefix + `t1"`
		t2    = `"` + topicPrefix + `t2"`
	)
	_, user, setPolicy := startWithAlarmUser(t)
	for _, statements := range [][]string{
		{allow + `,"Condition":{"ForAllValues:StringEquals":{"cloudwatch:AlarmActions":` + t1 + `}}}`},
		{allow + `}`, deny + `,"Condition":{"ForAnyValue:StringEquals":{"cloudwatch:AlarmActions":` + t2 + `}}}`},
	} {
		setPolicy(statements...)
		for _, member := range []string{"AlarmActions", "OKActions", "InsufficientDataActions"} {
			user.expect("PutMetricAlarm", alarmInput("a", `"`+member+`":[`+t1+`]`), "")
			user.expectError("PutMetricAlarm", alarmInput("a", `"`+member+`":[`+t1+`,`+t2+`]`), "AccessDenied", `cloudwatch:PutMetricAlarm`)
			otherPartition := strings.Replace(t2, "arn:aws:", "arn:aws-cn:", 1)
			user.expectError("PutMetricAlarm", alarmInput("a", `"`+member+`":[`+otherPartition+`]`), "AccessDenied", `cloudwatch:PutMetricAlarm`)
		}
	}
}

func TestChangesOfAlarmsAreAudited(t *testing.T) {
	var trail bytes.Buffer
	log := audit.New(&trail, audit.Config{})
	f := serve(t, startWithoutEvaluator(t).node, httpapi.Config{RootKey: rootKey, Audit: log}).in(cborProtocol)
	f.expect("PutMetricAlarm", alarmInput("a", pageOnAll, `"Threshold":2.5`), "")
	f.expect("TagResource", `{"ResourceARN":"`+alarmPrefix+`a","Tags":[]}`, "")
	f.expect("DeleteAlarms", `{"AlarmNames":["b","a"]}`, "")
	f.send("PutMetricAlarm", []byte("not CBOR"))
	testenv.Must(t, log.Close(t.Context()))
	for _, want := range []string{`"PutMetricAlarm".*"alarmActions":\["` + topicPrefix + `t"\].*"threshold":"2.5"`, `"TagResource"`, `"DeleteAlarms"`} {
		if !regexp.MustCompile(`"eventName":` + want + `.*"resources":.*` + alarmPrefix + `a"`).Match(trail.Bytes()) {
			t.Errorf("got no event with %s in\n%s", want, &trail)
		}
	}
}
