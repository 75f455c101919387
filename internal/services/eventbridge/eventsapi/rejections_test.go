package eventsapi_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/eventsapi"
	"holdfast.internal/internal/testutil/testenv"
)

const (
	invalid      = "ValidationException: "
	violation    = invalid + "1 validation error detected: Value ..."
	overLimit    = "LimitExceededException: The requested resource exceeds the maximum number allowed. "
	notSupported = " is not supported by Holdfast."
)

func TestMissingBusOrRule(t *testing.T) {
	withClient(t, func(c client) {
		const (
			noBus  = "ResourceNotFoundException: Event bus missing does not exist."
			noRule = "ResourceNotFoundException: Rule r does not exist on EventBus default."
		)
		for action, members := range map[string]string{
			"DescribeRule": `"Name":"r"`, "EnableRule": `"Name":"r"`, "DisableRule": `"Name":"r"`, "ListTargetsByRule": `"Rule":"r"`,
			"PutTargets": `"Rule":"r","Targets":[{"Id":"t","Arn":"$queue/q"}]`, "RemoveTargets": `"Rule":"r","Ids":["t"]`,
		} {
			c.reject(action, `{`+members+`}`, noRule)
			c.reject(action, `{`+members+`,"EventBusName":"missing"}`, noBus)
		}
		for action, members := range map[string]string{"TagResource": `,"Tags":[]`, "UntagResource": `,"TagKeys":["k"]`, "ListTagsForResource": ""} {
			c.reject(action, `{"ResourceARN":"$rule/r"`+members+`}`, noRule)
			c.reject(action, `{"ResourceARN":"$bus/missing"`+members+`}`, noBus)
		}
		c.reject("DescribeEventBus", `{"Name":"missing"}`, noBus)
		c.reject("UpdateEventBus", `{"Name":"missing"}`, noBus)
		c.reject("PutRule", `{"Name":"r","EventPattern":$shop,"EventBusName":"missing"}`, noBus)
		c.reject("DeleteRule", `{"Name":"r","EventBusName":"missing"}`, noBus)
		c.reject("ListRules", `{"EventBusName":"$bus/missing"}`, noBus)
		c.reject("ListRuleNamesByTarget", `{"TargetArn":"$queue/q","EventBusName":"missing"}`, noBus)
	})
}

func tooLong(path string, limit int) string {
	return fmt.Sprintf("%s at '%s' failed to satisfy constraint: Member must have length less than or equal to %d", violation, path, limit)
}

func text(length int) string { return `"` + strings.Repeat("x", length) + `"` }

func TestInvalidBusesRulesAndTags(t *testing.T) {
	withClient(t, func(c client) {
		c.do("CreateEventBus", `{"Name":"b"}`)
		c.addRule("b", "r", `{"Id":"t","Arn":"$queue/q"}`)
		const foreignBus = "arn:aws:events:us-east-1:" + otherAccount + ":event-bus/b"
		const foreign = invalid + "An event bus in another account" + notSupported + " Target a topic that the other account subscribes to."
		for _, r := range [][3]string{
			{"CreateEventBus", `{"Name":"b"}`, "ResourceAlreadyExistsException: Event bus b already exists."},
			{"CreateEventBus", `{"Name":"default"}`, "ResourceAlreadyExistsException: Event bus default already exists."},
			{"CreateEventBus", `{"Name":"a/b"}`, invalid + "Event bus name must not contain '/'."},
			{"CreateEventBus", `{"Name":"aws.partner/a/b"}`, invalid + "EventBus name starting with 'aws.' is not valid."},
			{"CreateEventBus", `{"Name":"a@events"}`, violation + `Member must satisfy regular expression pattern: [/\.\-_A-Za-z0-9]+`},
			{"CreateEventBus", `{"Name":` + text(257) + `}`, tooLong("name", 256)},
			{"CreateEventBus", `{"Name":"a","Description":` + text(513) + `}`, tooLong("description", 512)},
			{"CreateEventBus", `{"Name":"a","LogConfig":{"Level":"ALL"}}`, violation + "enum value set: [OFF, ERROR, INFO, TRACE]"},
			{"CreateEventBus", `{"Name":"a","EventSourceName":"aws.partner/a/b"}`, invalid + "EventSourceName" + notSupported},
			{"CreateEventBus", `{"Name":"a","Tags":[{"Key":"aws:k","Value":""}]}`, invalid + "Tag keys that begin with aws: are reserved."},
			{"DeleteEventBus", `{"Name":"default"}`, invalid + "Cannot delete event bus default."},
			{"DeleteEventBus", `{"Name":"b"}`, invalid + "EventBus can't be deleted since it has rules."},
			{"DescribeEventBus", `{"Name":"$queue/q"}`, invalid + "$queue/q is not the name or the ARN of an event bus."},
			{"DescribeEventBus", `{"Name":"` + foreignBus + `"}`, foreign},
			{
				"ListRules", `{"EventBusName":"arn:aws:events:eu-west-1:` + ownAccount + `:event-bus/b"}`,
				invalid + "An event bus in another region" + notSupported + " The cluster's region is us-east-1.",
			},
			{"ListRules", `{"Limit":101}`, violation + "Member must have value less than or equal to 100"},
			{"ListRules", `{"Limit":0}`, violation + "Member must have value greater than or equal to 1"},
			{"ListRules", `{"NextToken":"x"}`, "InvalidToken: The NextToken is not valid."},

			{"PutRule", `{"Name":"r"}`, invalid + "Parameter(s) EventPattern or ScheduleExpression must be specified."},
			{"PutRule", `{"Name":"a/b","EventPattern":$shop}`, violation + `Member must satisfy regular expression pattern: [\.\-_A-Za-z0-9]+`},
			{"PutRule", `{"Name":` + text(65) + `,"EventPattern":$shop}`, tooLong("name", 64)},
			{"PutRule", `{"Name":"r","EventPattern":` + text(4097) + `}`, tooLong("eventPattern", 4096)},
			{"PutRule", `{"Name":"r","EventPattern":"{}"}`, "InvalidEventPatternException: Event pattern is not valid. Reason: ..."},
			{"PutRule", `{"Name":"r","EventPattern":$shop,"State":"ON"}`, violation + "[ENABLED, DISABLED, ENABLED_WITH_ALL_CLOUDTRAIL_MANAGEMENT_EVENTS]"},
			{"PutRule", `{"Name":"r","ScheduleExpression":"rate(1 minutes)"}`, invalid + "Parameter ScheduleExpression is not valid. Reason: the unit must be singular..."},
			{"PutRule", `{"Name":"r","ScheduleExpression":"at(2030-01-01T00:00:00)"}`, invalid + "Parameter ScheduleExpression is not valid. Reason: a rule cannot use at()."},
			{"PutRule", `{"Name":"r","EventBusName":"b","ScheduleExpression":"rate(1 day)"}`, invalid + "ScheduleExpression is supported only on the default event bus."},
			{"DeleteRule", `{"Name":"r","EventBusName":"b","Force":true}`, invalid + "Rule can't be deleted since it has targets."},
			{"RemoveTargets", `{"Rule":"r","EventBusName":"b","Ids":[]}`, violation + "Member must have length greater than or equal to 1"},
			{"RemoveTargets", `{"Rule":"r","EventBusName":"b","Ids":["t","!"]}`, violation + `regular expression pattern: [\.\-_A-Za-z0-9]+`},

			{"TagResource", `{"ResourceARN":"$queue/q","Tags":[]}`, invalid + "Parameter ResourceARN must be the ARN of an event bus or a rule."},
			{"TagResource", `{"ResourceARN":"$rule/b/","Tags":[]}`, invalid + "Parameter ResourceARN must be the ARN of an event bus or a rule."},
			{"TagResource", `{"ResourceARN":"` + foreignBus + `","Tags":[]}`, foreign},
			{"TagResource", `{"ResourceARN":"$bus/b","Tags":[{"Key":"k","Value":""},{"Key":"k","Value":""}]}`, invalid + "The tag key k is repeated."},
			{"TagResource", `{"ResourceARN":"$bus/b","Tags":[{"Key":` + text(129) + `,"Value":""}]}`, tooLong("tags.1.member.key", 128)},
			{"TagResource", `{"ResourceARN":"$bus/b","Tags":[{"Key":"k","Value":` + text(257) + `}]}`, tooLong("tags.1.member.value", 256)},
		} {
			c.reject(r[0], r[1], r[2])
		}
	})
}

func TestInvalidTargetFailsTheWholeRequest(t *testing.T) {
	withClient(t, func(c client) {
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.reject("PutTargets", `{"Rule":"r","Targets":[]}`, violation+"Member must have length greater than or equal to 1")
		const queue = `"Id":"t","Arn":"$queue/q",`
		for members, want := range map[string]string{
			`"Id":"!@#","Arn":"$queue/q"`:            violation + `'!@#' at 'targets.2.member.id' failed to satisfy constraint: Member must satisfy regular expression pattern: [\.\-_A-Za-z0-9]+`,
			`"Id":` + text(65) + `,"Arn":"$queue/q"`: tooLong("targets.2.member.id", 64),
			`"Id":"good","Arn":"$queue/q"`:           invalid + "More than one target has the Id good.",

			`"Id":"t","Arn":"q"`:                      invalid + "Parameter q is not valid. Reason: Provided Arn is not in correct format...",
			`"Id":"t","Arn":"$bus/default"`:           invalid + "Source EventBus and Target EventBus must not be the same.",
			`"Id":"t","Arn":"$bus/b","InputPath":"$"`: invalid + "Modifying the input for target t is not supported...",
			`"Id":"t","Arn":"$queue/q.fifo"`:          invalid + "A FIFO queue as a target requires SqsParameters.MessageGroupId.",
			`"Id":"t","Arn":"$topic/t.fifo"`:          invalid + "A FIFO topic as a target" + notSupported + "...",

			`"Id":"t","Arn":"arn:aws:sqs:us-east-1:` + otherAccount + `:q"`:                    invalid + "A target in another account" + notSupported + "...",
			`"Id":"t","Arn":"arn:aws:sqs:eu-west-1:` + ownAccount + `:q"`:                      invalid + "A target in another region" + notSupported + "...",
			`"Id":"t","Arn":"arn:aws:kinesis:us-east-1:` + ownAccount + `:stream/s"`:           invalid + "A target of the service kinesis" + notSupported + "...",
			`"Id":"t","Arn":"arn:aws:events:us-east-1:` + ownAccount + `:api-destination/a/b"`: invalid + "An API destination" + notSupported + "...",

			queue + `"DeadLetterConfig":{"Arn":"$queue/d.fifo"}`:    invalid + "DeadLetterConfig.Arn must be the ARN of a standard queue.",
			queue + `"RetryPolicy":{"MaximumRetryAttempts":186}`:    violation + "Member must have value less than or equal to 185",
			queue + `"RetryPolicy":{"MaximumEventAgeInSeconds":59}`: violation + "Member must have value greater than or equal to 60",

			queue + `"Input":"1","InputPath":"$"`:                   invalid + "Only one of Input, InputPath, or InputTransformer must be provided for target t.",
			queue + `"Input":` + text(8193):                         tooLong("targets.2.member.input", 8192),
			queue + `"Input":"{"`:                                   invalid + "...",
			queue + `"InputPath":"$..a"`:                            invalid + "...",
			queue + `"InputTransformer":{"InputTemplate":"<none>"}`: invalid + "InputTemplate for target t contains invalid placeholder none.",

			queue + `"HttpParameters":{}`:                                                    invalid + "HttpParameters" + notSupported + " Target a topic with an HTTP subscription.",
			queue + `"AppSyncParameters":{}`:                                                 invalid + "AppSyncParameters" + notSupported,
			queue + `"BatchParameters":{"JobDefinition":"d","JobName":"n"}`:                  invalid + "BatchParameters" + notSupported,
			queue + `"EcsParameters":{"TaskDefinitionArn":"a"}`:                              invalid + "EcsParameters" + notSupported,
			queue + `"KinesisParameters":{"PartitionKeyPath":"$.id"}`:                        invalid + "KinesisParameters" + notSupported,
			queue + `"RedshiftDataParameters":{"Database":"d"}`:                              invalid + "RedshiftDataParameters" + notSupported,
			queue + `"RunCommandParameters":{"RunCommandTargets":[{"Key":"k","Values":[]}]}`: invalid + "RunCommandParameters" + notSupported,
			queue + `"SageMakerPipelineParameters":{}`:                                       invalid + "SageMakerPipelineParameters" + notSupported,
		} {
			c.reject("PutTargets", `{"Rule":"r","Targets":[{"Id":"good","Arn":"$queue/q"},{`+members+`}]}`, want)
		}
	})
}

func TestLimits(t *testing.T) {
	withClient(t, func(c client) {
		for i := range 100 {
			c.do("CreateEventBus", fmt.Sprintf(`{"Name":"%d"}`, i))
		}
		c.reject("CreateEventBus", `{"Name":"more"}`, overLimit+"An account can have at most 100 event buses besides the default bus.")

		bus, config := events.BusKey{Account: ownAccount, Name: events.DefaultBus}, events.RuleConfig{Pattern: `{"a":[1]}`, State: events.Enabled}
		for i := range 1999 {
			c.apply(events.PutRule{RuleKey: events.RuleKey{Bus: bus, Name: fmt.Sprint(i)}, Config: config})
		}
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.reject("PutRule", `{"Name":"more","EventPattern":$shop}`, overLimit+"An event bus can have at most 2000 rules.")
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.do("PutRule", `{"Name":"more","EventPattern":$shop,"EventBusName":"0"}`)

		const target, tooManyTargets = `{"Id":"%d","Arn":"$queue/q"}`, overLimit + "A rule can have at most 5 targets."
		c.reject("PutTargets", `{"Rule":"r","Targets":`+listOf(6, target)+`}`, tooManyTargets)
		c.do("PutTargets", `{"Rule":"r","Targets":`+listOf(4, target)+`}`)
		c.reject("PutTargets", `{"Rule":"r","Targets":`+listOf(2, `{"Id":"new%d","Arn":"$queue/q"}`)+`}`, tooManyTargets)
		c.do("PutTargets", `{"Rule":"r","Targets":`+listOf(5, target)+`}`)

		for _, arn := range []string{"$bus/0", "$rule/r"} {
			request := `{"ResourceARN":"` + arn + `","Tags":`
			c.reject("TagResource", request+listOf(51, `{"Key":"%d","Value":""}`)+`}`, tooLong("tags", 50))
			c.do("TagResource", request+listOf(50, `{"Key":"%d","Value":""}`)+`}`)
			c.reject("TagResource", request+`[{"Key":"more","Value":""}]}`, invalid+"An event bus or a rule can have at most 50 tags.")
		}
	})
}

func TestMemoryLimit(t *testing.T) {
	testenv.RequireLong(t) // the test fills the whole 256 MiB limit
	withClient(t, func(c client) {
		targets := listOf(5, `{"Id":"%d","Arn":"$queue/q","InputTransformer":{"InputPathsMap":{"a":"$"},"InputTemplate":"\"`+strings.Repeat("<a>", 2700)+`\""}}`)
		for i := range events.MaxRules {
			c.do("PutRule", fmt.Sprintf(`{"Name":"%d","EventPattern":$shop}`, i))
			request := fmt.Sprintf(`{"Rule":"%d","Targets":%s}`, i, targets)
			if _, err := c.call("PutTargets", request); err != nil {
				c.reject("PutTargets", request, overLimit+"The rules and targets of an account can take at most 256 MiB of memory.")
				return
			}
		}
		c.t.Error("the limit was not reached")
	})
}

func TestEveryOtherOperationOfTheSDKIsRejectedByName(t *testing.T) {
	withClient(t, func(c client) {
		hints := map[string]string{
			"ApiDestination": " Target a topic with an HTTP subscription.", "Connection": " Target a topic with an HTTP subscription.",
			"Archive": " Use a FIFO topic with an archive.", "Replay": " Use a FIFO topic with an archive.",
			"Permission":  " Target a topic that the other account subscribes to.",
			"EventSource": "", "PartnerEvents": "", "Endpoint": "",
		}
		for method := range reflect.TypeFor[*eventbridge.Client]().Methods() {
			if method.Name != "Options" && eventsapi.Service().Actions[method.Name] == nil {
				c.t.Errorf("%s is unknown", method.Name)
			}
			for part, hint := range hints {
				if !strings.Contains(method.Name, part) {
					continue
				}
				want := `400 {"__type":"ValidationException","message":"` + method.Name + notSupported + hint + `"}`
				if got := c.post(method.Name, "{}"); got != want {
					c.t.Errorf("got %s, want %s", got, want)
				}
			}
		}
	})
}

func TestMissingAndMistypedMembers(t *testing.T) {
	withClient(t, func(c client) {
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		before := c.stored()
		for _, r := range [][3]string{
			{"CreateEventBus", `{}`, "Value null at 'name'"},
			{"DeleteEventBus", `{}`, "Value null at 'name'"},
			{"DeleteRule", `{}`, "Value null at 'name'"},
			{"PutTargets", `{"Rule":"r"}`, "Value null at 'targets'"},
			{"PutTargets", `{"Rule":"r","Targets":[{"Id":"t"}]}`, "Value null at 'targets.1.member.arn'"},
			{"RemoveTargets", `{"Rule":"r"}`, "Value null at 'ids'"},
			{"ListRuleNamesByTarget", `{}`, "Value null at 'targetArn'"},
			{"UntagResource", `{"TagKeys":[]}`, "Value null at 'resourceARN'"},
			{"DeleteRule", `{"Name":"r","EventBusName":5}`, "Serialization"},
			{"UpdateEventBus", `{"Description":"d","LogConfig":[]}`, "Serialization"},
			{"PutTargets", `{"Rule":"r","Targets":[{"Id":"t","Arn":"$queue/q","RetryPolicy":5}]}`, "Serialization"},
		} {
			if got := c.post(r[0], abbreviations.Replace(r[1])); !strings.HasPrefix(got, "400 ") || !strings.Contains(got, r[2]) {
				c.t.Errorf("%s %s: got %s, want 400 and %q", r[0], r[1], got, r[2])
			}
		}
		if c.stored() != before {
			c.t.Error("the state changed")
		}
	})
}
