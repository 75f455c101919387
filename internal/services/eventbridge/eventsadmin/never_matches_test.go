package eventsadmin_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge/types"

	"holdfast.internal/trouble"
)

func TestRuleThatCanNeverMatchIsAFindingWithTheCause(t *testing.T) {
	const alarms, scheduled = `{"source":["aws.cloudwatch"]}`, `{"source":["aws.events"]}`
	cases := []struct{ bus, pattern, want string }{
		{"default", `{"detailType":["order"]}`, `Write "detail-type"`},
		{"default", `{"source":["shop"],"Detail_Type":["order"]}`, `Write "detail-type"`},
		{"default", `{"Source":["shop"]}`, `Write "source"`},
		{"default", `{"details":{"a":[1]}}`, `Write "detail"`},
		{"default", `{"total":[1]}`, `"total". Move it inside "detail"`},
		{"default", `{"version":[0]}`, `is the string "0"`},
		{"default", `{"account":["123456789012"]}`, `is the string "000000000000"`},
		{"default", `{"region":[{"prefix":"eu-"}]}`, `is the string "us-east-1"`},
		{"default", `{"source":[5,null,{"numeric":[">",1]}]}`, "Put the values in quotes"},
		{"default", `{"source":{"prefix":["shop"]}}`, `inside "source"`},
		{"default", `{"source":[{"exists":false}]}`, "every event has it"},
		{"default", `{"detail":["order"]}`, "which is an object"},
		{"default", `{"$or":[{"Source":["a"]},{"version":[1]}]}`, `Write "source"`},
		{"default", `{"source":["aws.s3","aws.tag"]}`, `"aws.s3". To relay`},
		{"default", `{"source":[{"prefix":"aws.ec"},{"wildcard":"aws.s*"}]}`, "relayed-sources"},
		{"default", `{"source":["aws.cloudwatch"],"detail-type":["AWS API Call via CloudTrail"]}`, "CloudWatch Alarm State Change"},
		{"default", `{"source":["aws.cloudwatch","aws.s3"],"detail-type":["Object Created"]}`, `"aws.s3". To relay`},
		{"default", scheduled, "only to its own targets"},
		{"apart", alarms, "to the default bus"},
		{"apart", scheduled, "only to its own targets"},

		{"default", alarms, ""},
		{"fed", alarms, ""},
		{"fed", scheduled, ""},
		{"default", `{"source":["aws.s3","shop"]}`, ""},
		{"default", `{"source":[{"prefix":"aws."}]}`, ""},
		{"default", `{"source":[{"prefix":"aws"}],"detail-type":["mine"]}`, ""},
		{"default", `{"source":[{"anything-but":"aws.s3"}],"id":[{"exists":true}]}`, ""},
		{"default", `{"source":["10.0.0.1"],"version":["0"],"account":["000000000000"],"region":[{"wildcard":"us-*"}]}`, ""},
		{"default", `{"replay-name":[{"exists":false}],"resources":[{"exists":false}],"detail":[{"exists":false}]}`, ""},
		{"default", `{"detail.total":[5],"detail":{"Source":[1]}}`, ""},
		{"default", `{"$or":[{"Source":["a"]},{"source":["a"]}]}`, ""},
	}
	run(t, func(n node) {
		n.createBus("apart")
		n.createBus("fed")
		n.putRule("default/feed", `{"version":["0"]}`, types.Target{Id: new("t"), Arn: new("arn:aws:events:us-east-1:000000000000:event-bus/fed")})
		n.putRule("default/disabled", `{"Source":["shop"]}`)
		n.Must(n.Events.DisableRule(n.T.Context(), &eventbridge.DisableRuleInput{Name: new("disabled")}))
		for i, c := range cases {
			n.putRule(fmt.Sprintf("%s/r%d", c.bus, i), c.pattern)
		}
		var report struct{ Findings []trouble.Finding }
		n.Decode("GET /trouble?fresh=true&only=trouble", &report)
		texts := map[string]string{}
		for _, f := range report.Findings {
			texts[f.Subject.Name] = f.Text
		}
		for i, c := range cases {
			name := fmt.Sprintf("%s/r%d", c.bus, i)
			if got := texts[name]; !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				n.T.Errorf("%s on %s: got %q, want %q", c.pattern, c.bus, got, c.want)
			}
			delete(texts, name)
		}
		if len(texts) > 0 {
			n.T.Errorf("got the further findings %q", texts)
		}
	})
}
