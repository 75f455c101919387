package iam

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/rolespec"
)

// BuiltInAccount is the account field in the ARNs of the built-in policies, which every account can use.
const BuiltInAccount = "aws"

// The built-in policies are the AWS managed policies of the same names, reduced to the services that Holdfast
// implements. Apply depends on their names and documents, so any change requires a new state version.
var (
	builtIn = table[*Policy](slices.SortedFunc(slices.Values(slices.Concat(firstBuiltIn, roleBuiltIn)), compareRows))

	firstBuiltIn = []*Policy{
		builtInPolicy("/AdministratorAccess", "ADMINISTRA", allow("*")),
		builtInPolicy("/AmazonSNSFullAccess", "SNSFULLACC", allow("sns:*")),
		builtInPolicy("/AmazonSNSReadOnlyAccess", "SNSREADONL", allow("sns:Get*", "sns:List*", "sns:CheckIfPhoneNumberIsOptedOut")),
		builtInPolicy("/AmazonSQSFullAccess", "SQSFULLACC", allow("sqs:*")),
		builtInPolicy("/AmazonSQSReadOnlyAccess", "SQSREADONL", allow("sqs:GetQueueAttributes", "sqs:GetQueueUrl",
			"sqs:ListDeadLetterSourceQueues", "sqs:ListQueues", "sqs:ListMessageMoveTasks", "sqs:ListQueueTags")),
	}

	// roleBuiltIn exist from rolespec.Version. A policy that would be empty keeps an action of its AWS service.
	roleBuiltIn = []*Policy{
		builtInPolicy("/service-role/AWSLambdaBasicExecutionRole", "LAMBDABASI", writeLogs),
		builtInPolicy("/service-role/AWSLambdaSQSQueueExecutionRole", "LAMBDASQSQ",
			allow("sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"), writeLogs),
		builtInPolicy("/service-role/AWSLambdaVPCAccessExecutionRole", "LAMBDAVPCA", writeLogs),
		builtInPolicy("/service-role/AWSLambdaENIManagementAccess", "LAMBDAENIM", allow("ec2:DescribeNetworkInterfaces")),
		builtInPolicy("/service-role/AWSLambdaRole", "LAMBDAROLE", allow("lambda:InvokeFunction")),
		builtInPolicy("/AWSXRayDaemonWriteAccess", "XRAYDAEMON", allow("xray:PutTraceSegments")),
		builtInPolicy("/AWSXrayWriteOnlyAccess", "XRAYWRITEO", allow("xray:PutTraceSegments")),
		builtInPolicy("/AmazonEventBridgeFullAccess", "EVENTSFULL", allow("events:*", "scheduler:*"), passRoleTo("events"), passRoleTo("scheduler")),
		builtInPolicy("/AmazonEventBridgeSchedulerFullAccess", "SCHEDULERF", allow("scheduler:*"), passRoleTo("scheduler")),
		builtInPolicy("/CloudWatchFullAccess", "CLOUDWATCH", allow("cloudwatch:*", "logs:*", "sns:*", "iam:GetPolicy", "iam:GetPolicyVersion", "iam:GetRole")),
		builtInPolicy("/CloudWatchLogsFullAccess", "LOGSFULLAC", allow("logs:*")),
		builtInPolicy("/AWSDenyAll", "AWSDENYALL", `{"Effect":"Deny","Action":["*"],"Resource":"*"}`),
	}

	writeLogs = allow("logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents")
)

// BuiltInPolicies returns the built-in policies, sorted by name. The caller must not modify them.
func BuiltInPolicies() []*Policy { return builtIn }

// BuiltInFor returns the built-in policies that an account can use at a state version, sorted by name.
func (s *State) BuiltInFor(account string, version uint32) []*Policy {
	d := draft{State: s, at: Moment{Version: version}}
	return slices.DeleteFunc(slices.Clone(builtIn), func(p *Policy) bool { return d.Policy(account, p.Name) != p })
}

// Reserves reports whether an account cannot create a managed policy with the given name. Earlier releases allowed the
// names of the newer built-in policies, so an account's policy may hide one of those, unless that one is attached.
func (s *State) Reserves(account, name string) bool {
	p := s.Policy(account, name)
	return p != nil && (!slices.Contains(roleBuiltIn, p) || s.Attachments(account, p) > 0)
}

// Policy is like State.Policy, but omits the built-in policies that the state version in effect does not have.
func (d *draft) Policy(account, name string) *Policy {
	if p := d.State.Policy(account, name); d.at.Version >= rolespec.Version || !slices.Contains(roleBuiltIn, p) {
		return p
	}
	return nil
}

func builtInPolicy(pathAndName, id string, statements ...string) *Policy {
	name := strings.LastIndexByte(pathAndName, '/') + 1
	return &Policy{
		Account: BuiltInAccount, Name: pathAndName[name:], Path: pathAndName[:name], ID: "ANPABUILTIN" + id, Version: 1,
		Document: `{"Version":"2012-10-17","Statement":[` + strings.Join(statements, ",") + `]}`,
	}
}

func allow(actions ...string) string {
	return `{"Effect":"Allow","Action":["` + strings.Join(actions, `","`) + `"],"Resource":"*"}`
}

func passRoleTo(service string) string {
	return `{"Effect":"Allow","Action":["iam:PassRole"],"Resource":"*","Condition":{"StringLike":{"iam:PassedToService":"` + service + `.amazonaws.com"}}}`
}
