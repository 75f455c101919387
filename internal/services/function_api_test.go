package services_test

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sns"
)

const (
	functionsPath   = "/2015-03-31/functions"
	pathOfF         = functionsPath + "/f"
	concurrencyOfF  = "/2017-10-31/functions/f/concurrency"
	eventInvokeOfF  = "/2019-09-25/functions/f/event-invoke-config"
	executionRole   = "arn:aws:iam::" + account + ":role/execution"
	trustsLambda    = `{"Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"lambda.amazonaws.com"}}]}`
	snsMayInvoke    = `"Action":"lambda:InvokeFunction","Principal":"sns.amazonaws.com"`
	missingResource = `^404 ResourceNotFoundException `
)

var tagsOfF = "/2017-03-31/tags/" + url.QueryEscape(lambdaPrefix+"function:f")

// seedExecutionRole creates a role that may send to the queue "q" and to all topics.
func (m *member) seedExecutionRole() *member {
	m.t.Helper()
	m.apply(iam.Update{Changes: []iam.Change{
		iam.CreateRole{Account: account, Role: "execution", Trust: trustsLambda},
		iam.PutRolePolicy{Account: account, Role: "execution", Policy: "p", Document: `{"Statement":[` +
			`{"Effect":"Allow","Action":"sqs:SendMessage","Resource":"` + queuePrefix + `q"},{"Effect":"Allow","Action":"sns:Publish","Resource":"*"}]}`},
	}})
	return m
}

// functionRequest returns the body of CreateFunction. A member replaces an earlier one of the same name.
func functionRequest(name string, members ...string) string {
	return "{" + strings.Join(append([]string{`"FunctionName":"` + name + `","Role":"` + executionRole + `","Code":{"ZipFile":"YWJj"}`}, members...), ",") + "}"
}

func startWithFunction(t *testing.T, members ...string) *member {
	t.Helper()
	m := startLambda(t).seedExecutionRole()
	m.rest("POST", functionsPath, functionRequest("f", members...), `^201 `)
	return m
}

func (m *member) functionState() (text string) {
	m.node.View(func(v raftfsm.View) {
		for _, f := range function.All(v) {
			text += fmt.Sprintln(f.Key, f.Revision)
		}
	})
	return text
}

func codeHash(code []byte) string {
	sum := sha256.Sum256(code)
	return `"CodeSha256":"` + regexp.QuoteMeta(base64.StdEncoding.EncodeToString(sum[:])) + fmt.Sprintf(`","CodeSize":%d,`, len(code))
}

func TestFunctionAdoptsItsURLAndIsReturnedAsInAWS(t *testing.T) {
	m := startWithFunction(t, `"Runtime":"python3.13","Tags":{"a":"1"}`)
	got := m.rest("GET", pathOfF, "", `^200  {"Configuration":{"FunctionName":"f","FunctionArn":"`+lambdaPrefix+`function:f","Timeout":3,"Version":"\$LATEST",`+
		`"State":"Active","LastUpdateStatus":"Successful","Role":"`+executionRole+`","StateReason":"[^"]*no effect.*"Runtime":"python3.13","Description":"",`+
		`"PackageType":"Zip","LastModified":"[-\dT:.]{23}\+0000",`+codeHash([]byte("abc"))+`"MemorySize":128,"Architectures":\["x86_64"\],`+
		`"EphemeralStorage":{"Size":512},"LoggingConfig":{"LogFormat":"Text","LogGroup":"/aws/lambda/f"},"SnapStart":{"ApplyOn":"None","OptimizationStatus":"Off"},`+
		`"TracingConfig":{"Mode":"PassThrough"}},"Code":{"RepositoryType":"S3"},"Tags":{"a":"1"}}$`)
	if strings.Contains(fmt.Sprint(got), m.api) {
		t.Errorf("the response reveals the URL: %v", got)
	}
	m.rest("GET", "/2020-06-30/functions/f/code-signing-config", "", `^200  {"FunctionName":"f"}$`)

	m.rest("PUT", pathOfF+"/configuration", `{"Timeout":9,"Environment":{"Variables":{"ZipFile":"x"}},"Layers":["l"],"VpcConfig":{"SubnetIds":["s"]},`+
		`"DeadLetterConfig":{"TargetArn":"`+queuePrefix+`q"}}`, `^200 .*"Timeout":9,.*"TargetArn":.*python3.13.*"Layers":\[{"Arn":"l"}\].*"ZipFile":"x".*"SubnetIds":\["s"\]`)
	m.rest("PUT", pathOfF+"/configuration", `{"Environment":{"Variables":{}},"Layers":[],"VpcConfig":{"SubnetIds":[]},"DeadLetterConfig":{"TargetArn":""}}`,
		`^200 .*"Timeout":9,.*"RevisionId":"[^"]+","Runtime".*"Architectures":\["x86_64"\],"EphemeralStorage"`)
	m.rest("PUT", pathOfF+"/code", `{"ZipFile":"ZGVm","DryRun":true}`, codeHash([]byte("def")))
	m.rest("GET", pathOfF+"/configuration", "", codeHash([]byte("abc")))
	m.rest("PUT", pathOfF+"/code", `{"ZipFile":"ZGVm","Architectures":["arm64"]}`, codeHash([]byte("def"))+`.*arm64`)

	m.rest("PUT", concurrencyOfF, `{"ReservedConcurrentExecutions":0}`, `^200  {"ReservedConcurrentExecutions":0}$`)
	m.rest("GET", pathOfF, "", `"Concurrency":{"ReservedConcurrentExecutions":0}`)
	m.rest("DELETE", concurrencyOfF, "", `^204  $`)
	m.rest("GET", "/2019-09-30/functions/f/concurrency", "", `^200  {}$`)
	m.rest("POST", tagsOfF, `{"Tags":{"b":"2"}}`, `^204  $`)
	m.rest("DELETE", tagsOfF+"?tagKeys=a", "", `^204  $`)
	m.rest("GET", tagsOfF, "", `^200  {"Tags":{"b":"2"}}$`)

	m.rest("DELETE", pathOfF, "", `^204  $`)
	m.rest("DELETE", pathOfF, "", missingResource+`.*also needs CreateFunction`)
	m.rest("GET", pathOfF, "", `^200  {"Configuration":{[^{]*"Timeout":30,[^{]*}}$`) // without Code, which Terraform takes as deleted
}

func TestFunctionsAndVersionsAreListedInPages(t *testing.T) {
	m := startWithFunction(t, `"Publish":true`)
	m.rest("POST", pathOfF+"/versions", "", `^201 .*function:f:1".*"Version":"1"`)
	m.rest("PUT", pathOfF+"/configuration", `{"MemorySize":256}`, `^200 `)
	m.rest("POST", pathOfF+"/versions", "", `^201 .*"Version":"2"`)
	m.rest("PUT", pathOfF+"/code", `{"S3Bucket":"b","S3Key":"k","Publish":true}`, `^200 .*"Version":"3"`)
	m.rest("GET", pathOfF+":3/configuration?Qualifier=3", "", `^200 .*"Version":"3"`)
	m.rest("GET", pathOfF+"?Qualifier=4", "", missingResource)
	m.rest("POST", functionsPath, `{"FunctionName":"g","Role":"`+executionRole+`","PackageType":"Image","Code":{"ImageUri":"r/i"}}`, `^201 `)
	m.rest("GET", functionsPath+"/g", "", `"Code":{"RepositoryType":"ECR","ImageUri":"r/i"}`)
	m.apply(lambda.PutFunction{Function: function.Function{Key: function.Key{Account: otherAccount, Name: "foreign"}}})

	for path, want := range map[string][]string{functionsPath: {"f", "g"}, pathOfF + "/versions": {"f:$LATEST", "f:1", "f:2", "f:3"}} {
		var got []string
		for marker, more := "", true; more; {
			page := m.rest("GET", path+"?MaxItems=1&Marker="+url.QueryEscape(marker), "", `^200 `)
			got = append(got, between(jsonText(page), lambdaPrefix+"function:", `"`))
			marker, more = page["NextMarker"].(string)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", path, got, want)
		}
	}
}

func TestPermissionsAreKeptByQualifier(t *testing.T) {
	m := startWithFunction(t, `"Publish":true`)
	const policy = pathOfF + "/policy"
	m.rest("GET", policy, "", notFound)
	added := m.rest("POST", policy, `{"StatementId":"s",`+snsMayInvoke+`,"SourceArn":"arn:aws:sns:us-east-1:`+account+`:t","SourceAccount":"`+account+`"}`, `^201 `)
	want := `{"Sid":"s","Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},"Action":"lambda:InvokeFunction","Resource":"` + lambdaPrefix + `function:f",` +
		`"Condition":{"ArnLike":{"AWS:SourceArn":"arn:aws:sns:us-east-1:` + account + `:t"},"StringEquals":{"AWS:SourceAccount":"` + account + `"}}}`
	m.rest("POST", policy, `{"StatementId":"s",`+snsMayInvoke+`}`, `^409 ResourceConflictException `)
	m.rest("POST", policy+"?Qualifier=1", `{"StatementId":"s","Action":"lambda:*","Principal":"`+otherAccount+`"}`, `^201 .*AWS\\":\\"`+otherAccount+`\\".*function:f:1`)
	if got := m.rest("GET", policy, "", `^200 `)["Policy"]; added["Statement"] != want || got != `{"Version":"2012-10-17","Id":"default","Statement":[`+want+`]}` {
		t.Errorf("got %v and the policy %v, want %s", added, got, want)
	}
	m.rest("DELETE", policy+"/s", "", `^204  $`)
	m.rest("DELETE", policy+"/s", "", missingResource)
	m.rest("GET", policy, "", notFound)
	m.rest("DELETE", policy+"/s?Qualifier=1", "", `^204  $`)

	const fitting = 18
	for i := range fitting + 1 {
		m.rest("POST", policy, fmt.Sprintf(`{"StatementId":"s%d",%s,"SourceArn":"arn:aws:sns:::%02000d"}`, i, snsMayInvoke, 0),
			map[bool]string{true: `^201 `, false: `^400 PolicyLengthExceededException `}[i < fitting])
	}
}

func TestConcurrentFunctionChangesOnAllNodesSucceed(t *testing.T) {
	members := startCluster(t, withoutPoller())
	members[0].seedLambda().seedExecutionRole()
	members[1].rest("POST", functionsPath, functionRequest("f"), `^201 `)
	var running sync.WaitGroup
	for i := range 10 {
		running.Go(func() {
			members[i%3].rest("POST", pathOfF+"/policy", fmt.Sprintf(`{"StatementId":"s%d",%s}`, i, snsMayInvoke), `^201 `)
			members[(i+1)%3].rest("GET", pathOfF+"/policy", "", fmt.Sprintf(`"s%d\\"`, i))
		})
		running.Go(func() { members[i%3].rest("POST", tagsOfF, fmt.Sprintf(`{"Tags":{"t%d":""}}`, i), `^204 `) })
	}
	running.Wait()
	members[2].rest("GET", pathOfF+"/policy", "", `(Sid.*){10}`)
	members[2].rest("GET", tagsOfF, "", `("t\d":"".){10}`)
}

func TestEventInvokeConfigIsReplacedAndDeleted(t *testing.T) {
	m := startWithFunction(t, `"Publish":true`)
	const topic = "arn:aws:sns:us-east-1:" + account + ":t"
	m.apply(sns.CreateTopic{Topic: sns.TopicKey{Account: account, Name: "t"}})
	m.rest("PUT", eventInvokeOfF, `{"MaximumRetryAttempts":0,"DestinationConfig":{"OnSuccess":{},"OnFailure":{"Destination":"`+topic+`"}}}`, `^200 `)
	m.rest("PUT", eventInvokeOfF+"?Qualifier=1", `{"MaximumEventAgeInSeconds":60}`, `^200 `)
	m.rest("GET", eventInvokeOfF+"?Qualifier=%24LATEST", "",
		`function:f:\$LATEST","LastModified":[\d.]+,"MaximumRetryAttempts":0,"DestinationConfig":{"OnSuccess":{},"OnFailure":{"Destination":"`+topic+`"}}}$`)
	m.rest("DELETE", eventInvokeOfF, "", `^204  $`)
	m.rest("GET", eventInvokeOfF, "", missingResource)
	m.rest("GET", eventInvokeOfF+"?Qualifier=1", "", `f:1".*"MaximumEventAgeInSeconds":60,"DestinationConfig":{"OnSuccess":{},"OnFailure":{}}}$`)
	for version := 2; version <= 21; version++ {
		m.rest("PUT", pathOfF+"/code", `{"ZipFile":"YWJj","Publish":true}`, `^200 `)
		m.rest("PUT", fmt.Sprint(eventInvokeOfF, "?Qualifier=", version), `{}`, map[bool]string{true: `^200 `, false: invalid("At most 20 versions")}[version <= 20])
	}
}

func TestInvalidFunctionRequestsChangeNothing(t *testing.T) {
	m := startWithFunction(t)
	m.apply(
		iam.Update{Changes: []iam.Change{iam.CreateRole{Account: account, Role: "execution2", Trust: strings.Replace(trustsLambda, "lambda", "events", 1)}}},
		raftfsm.SetSetting{Name: "lambda", Value: fmt.Sprintf("f=%[1]s,F=%[1]s,g=%[1]s", m.api)},
	)
	before := m.functionState()
	const configuration, policy = pathOfF + "/configuration", pathOfF + "/policy"
	onFailure := func(arn string) string { return `{"DestinationConfig":{"OnFailure":{"Destination":"` + arn + `"}}}` }
	unsupported := func(name string) string { return `^400 .*Holdfast does not support ` + name + `\b` }
	for _, c := range [][4]string{
		{"POST", functionsPath, functionRequest("unbound"), `^400 .*holdfast function bind unbound URL`},
		{"POST", functionsPath, functionRequest("f"), `^409 ResourceConflictException .*Function already exist: f"`},
		{"POST", functionsPath, functionRequest("F"), `^409 ResourceConflictException .*Function already exist: f\. .*more than case`},
		{"POST", functionsPath, functionRequest("F"), `^409 .*more than case`},
		{"POST", functionsPath, functionRequest("g.example"), invalid("A function's name must")},
		{"POST", functionsPath, functionRequest(otherAccount + ":function:g"), invalid("A function's name must")},
		{"POST", functionsPath, `{}`, `^400 ValidationException .*3 validation errors`},
		{"POST", functionsPath, functionRequest("g", `"PackageType":"Image"`), invalid("Please provide ImageUri")},
		{"POST", functionsPath, functionRequest("g", `"DurableConfig":{}`), unsupported("DurableConfig")},
		{"POST", functionsPath, functionRequest("g", `"CodeSigningConfigArn":"a"`), unsupported("CodeSigningConfigArn")},
		{"POST", functionsPath, functionRequest("g", `"DeadLetterConfig":{"TargetArn":"`+queuePrefix+`long"}`), invalid("The provided execution role does not have permissions")},
		{"PUT", configuration, `{"Role":"` + executionRole + `2"}`, invalid("The role defined for the function cannot be assumed by Lambda") + `.*does not trust`},
		{"PUT", configuration, `{"Role":"` + executionRole + `3"}`, `cannot be assumed by Lambda.*does not exist`},
		{"PUT", configuration, `{"Timeout":901}`, violation},
		{"PUT", configuration, `{"RevisionId":"old"}`, `^412 PreconditionFailedException `},
		{"PUT", configuration, `{"Environment":{"Variables":{"A":"` + strings.Repeat("v", 4096) + `"}}}`, invalid("The environment variables have 4097 bytes")},
		{"PUT", configuration, `{"ImageConfig":{"Command":["` + strings.Repeat("c", 64<<10) + `"]}}`, invalid("The function's configuration must not exceed")},
		{"PUT", pathOfF + ":1/configuration", `{}`, invalid("UpdateFunctionConfiguration does not accept a qualifier")},
		{"PUT", pathOfF + "/code", `{}`, invalid("Please provide a source")},
		{"PUT", pathOfF + "/code", `{"ZipFile":"!"}`, `^400 .*not valid base64`},
		{"POST", pathOfF + "/versions", `{"CodeSha256":"x"}`, invalid("CodeSha256 is different")},
		{"DELETE", pathOfF + "?Qualifier=1", "", unsupported("deleting a version")},
		{"POST", policy + "?Qualifier=1", `{"StatementId":"s",` + snsMayInvoke + `}`, missingResource},
		{"POST", policy, `{"StatementId":"s","Action":"*","Principal":"nobody"}`, invalid("The provided principal was invalid")},
		{"POST", policy, `{"StatementId":"s","Action":"*","Principal":"arn:aws:iam::` + account + `:user/*"}`, invalid("The provided principal was invalid")},
		{"POST", policy, `{"StatementId":"s",` + snsMayInvoke + `,"FunctionUrlAuthType":"NONE"}`, unsupported("function URLs")},
		{"POST", policy, `{"StatementId":1}`, `The value of StatementId has the wrong type`},
		{"PUT", concurrencyOfF, `{"ReservedConcurrentExecutions":-1}`, violation},
		{"PUT", eventInvokeOfF, `{"MaximumRetryAttempts":3}`, violation},
		{"PUT", eventInvokeOfF, `{"DestinationConfig":{"OnSuccess":{"Destination":"` + queuePrefix + `q"}}}`, unsupported("OnSuccess")},
		{"PUT", eventInvokeOfF, onFailure(queuePrefix + "q.fifo"), `^400 .*only to standard`},
		{"PUT", eventInvokeOfF, onFailure(lambdaPrefix + "function:g"), `^400 .*only to standard`},
		{"PUT", eventInvokeOfF, onFailure("arn:aws:sqs:eu-west-1:" + account + ":q"), `^400 .*same region`},
		{"PUT", eventInvokeOfF, onFailure(queuePrefix + "long"), invalid("The function execution role does not have permissions to call SendMessage")},
		{"PUT", eventInvokeOfF, onFailure("arn:aws:sns:us-east-1:" + account + ":none"), invalid("The destination ARN")},
		{"POST", pathOfF + "/invocations", `"any payload"`, unsupported("Invoke")},
		{"POST", pathOfF + "/aliases", `{"Name":"live","FunctionVersion":"1"}`, unsupported("CreateAlias")},
		{"GET", pathOfF + "/aliases/live", "", unsupported("GetAlias")},
		{"DELETE", "/2018-10-31/layers/l/versions/1/policy/s", "", unsupported("RemoveLayerVersionPermission")},
	} {
		m.rest(c[0], c[1], c[2], c[3])
	}
	if after := m.functionState(); after != before {
		t.Errorf("got the functions %s, want %s", after, before)
	}
}

func TestFunctionsNeedStateVersion6(t *testing.T) {
	m := startMember(t, withoutPoller(), cluster.Config{DataDir: t.TempDir(), Seed: raftfsm.Settings{VersionLimit: 5}}).seedLambda()
	m.rest("POST", functionsPath, functionRequest("f"), `^503 .*version`)
	m.rest("GET", pathOfF, "", `^200 `)
	m.rest("GET", functionsPath, "", `^200  {"Functions":\[\]}$`)

	m.allow(account, `{"Effect":"Allow","Action":"*","Resource":"*"}`)
	m.send(userKey, "lambda", "GET", pathOfF, "", `^200 `)
	m.send(userKey, "lambda", "GET", pathOfF+":live/configuration", "", `^200 `)
	m.send(userKey, "lambda", "POST", functionsPath, functionRequest("f", `"Tags":{"a":"1"}`), `^503 .*version`)
	for _, request := range [][2]string{{"DELETE", pathOfF}, {"DELETE", pathOfF + "/policy/s"}, {"GET", tagsOfF}, {"GET", eventInvokeOfF}} {
		m.send(userKey, "lambda", request[0], request[1], "", missingResource)
	}
	premise := raftfsm.ResourcePremise{Key: raftfsm.KeyOf(function.Key{Account: account, Name: "f"}.ResourceID())}
	guarded := &raftfsm.Guarded{Premises: raftfsm.Premises{Enforced: true, Resources: []raftfsm.ResourcePremise{premise}}, Command: raftfsm.Probe()}
	if _, err := m.node.Do(t.Context(), guarded); !errors.Is(err, raftfsm.ErrNotInForce) {
		t.Errorf("got %v for a precondition that an older leader cannot decode, want %v", err, raftfsm.ErrNotInForce)
	}
}

func TestConcurrentFunctionChangesOnOneNodeAreLoggedOnce(t *testing.T) {
	const changes = 40
	m := startWithFunction(t)
	m.allow(account, `{"Effect":"Allow","Action":"*","Resource":"*"}`)
	index := func() (applied uint64) {
		m.node.View(func(v raftfsm.View) { applied = v.Applied() })
		return applied
	}
	before := index()
	var running sync.WaitGroup
	for i := range changes {
		running.Go(func() {
			m.send(userKey, "lambda", "POST", pathOfF+"/policy", fmt.Sprintf(`{"StatementId":"s%d",%s}`, i, snsMayInvoke), `^201 `)
		})
	}
	running.Wait()
	if entries := index() - before; entries > changes*3/2 {
		t.Errorf("got %d log entries for %d changes", entries, changes)
	}
}

func TestPermissionOfAnAccountIsRemovedUnderTheConditionThatAddedIt(t *testing.T) {
	m := startWithFunction(t)
	m.allow(account, `{"Effect":"Allow","Action":"*","Resource":"*","Condition":{"StringEquals":{"lambda:Principal":"`+otherAccount+`"}}}`)
	for _, principal := range []string{otherAccount, "arn:aws:iam::" + otherAccount + ":root"} {
		m.send(userKey, "lambda", "POST", pathOfF+"/policy", `{"StatementId":"s","Action":"lambda:InvokeFunction","Principal":"`+principal+`"}`, `^201 `)
		m.send(userKey, "lambda", "DELETE", pathOfF+"/policy/s", "", `^204 `)
	}
}

func TestFunctionRequestsAreAuthorizedAndAudited(t *testing.T) {
	m := startWithFunction(t, `"Tags":{"team":"a"}`)
	m.rest("POST", pathOfF+"/policy", `{"StatementId":"s",`+snsMayInvoke+`}`, `^201 `)
	before := m.functionState()
	const everything = `{"Effect":"Allow","Action":"*","Resource":"*"}`
	const f, g = lambdaPrefix + "function:f", lambdaPrefix + "function:g"
	create, grant := functionRequest("g", `"Tags":{"team":"b"},"Layers":["l"]`), `{"StatementId":"t",`+snsMayInvoke+`}`
	for _, c := range []struct{ action, resource, condition, method, path, body string }{
		{"lambda:CreateFunction", g, `"aws:RequestTag/team":"b","lambda:Layer":"l"`, "POST", functionsPath, create},
		{"lambda:TagResource", g, "", "POST", functionsPath, create},
		{"iam:PassRole", executionRole, `"iam:PassedToService":"lambda.amazonaws.com"`, "POST", functionsPath, create},
		{"iam:PassRole", executionRole, "", "PUT", pathOfF + "/configuration", `{"Role":"` + executionRole + `"}`},
		{"lambda:GetFunction", f + ":1", `"aws:ResourceTag/team":"a"`, "GET", pathOfF + "?Qualifier=1", ""},
		{"lambda:UpdateFunctionConfiguration", f, `"lambda:SubnetIds":"s"`, "PUT", pathOfF + ":$LATEST/configuration", `{"VpcConfig":{"SubnetIds":["s"]}}`},
		{"lambda:GetFunction", f, `"aws:ResourceTag/team":"a"`, "GET", pathOfF + ":$LATEST", ""},
		{"lambda:GetFunctionConfiguration", f, "", "GET", pathOfF + ":1/configuration", ""},
		{"lambda:AddPermission", f, "", "POST", pathOfF + ":1/policy", grant},
		{"lambda:RemovePermission", f, "", "DELETE", pathOfF + ":1/policy/s", ""},
		{"lambda:UpdateFunctionCode", f, "", "PUT", pathOfF + "/code", `{"ZipFile":"YWJj"}`},
		{"lambda:DeleteFunction", f, `"aws:ResourceTag/team":"a"`, "DELETE", pathOfF, ""},
		{"lambda:ListFunctions", "*", "", "GET", functionsPath, ""},
		{"lambda:PublishVersion", f, "", "POST", pathOfF + "/versions", ""},
		{"lambda:ListVersionsByFunction", f, "", "GET", pathOfF + "/versions", ""},
		{"lambda:GetFunctionCodeSigningConfig", f, "", "GET", "/2020-06-30/functions/f/code-signing-config", ""},
		{"lambda:PutFunctionConcurrency", f, "", "PUT", concurrencyOfF, `{"ReservedConcurrentExecutions":0}`},
		{"lambda:GetFunctionConcurrency", f, "", "GET", "/2019-09-30/functions/f/concurrency", ""},
		{"lambda:DeleteFunctionConcurrency", f, "", "DELETE", concurrencyOfF, ""},
		{"lambda:AddPermission", f, `"lambda:Principal":"sns.amazonaws.com"`, "POST", pathOfF + "/policy", grant},
		{"lambda:GetPolicy", f, "", "GET", pathOfF + "/policy", ""},
		{"lambda:RemovePermission", f, `"lambda:Principal":"sns.amazonaws.com"`, "DELETE", pathOfF + "/policy/s", ""},
		{"lambda:PutFunctionEventInvokeConfig", f, "", "PUT", eventInvokeOfF + "?Qualifier=%24LATEST", `{}`},
		{"sqs:SendMessage", queuePrefix + "q", "", "PUT", eventInvokeOfF, `{"DestinationConfig":{"OnFailure":{"Destination":"` + queuePrefix + `q"}}}`},
		{"sqs:SendMessage", queuePrefix + "q", "", "PUT", pathOfF + "/configuration", `{"DeadLetterConfig":{"TargetArn":"` + queuePrefix + `q"}}`},
		{"lambda:GetFunctionEventInvokeConfig", f, "", "GET", eventInvokeOfF, ""},
		{"lambda:DeleteFunctionEventInvokeConfig", f, "", "DELETE", eventInvokeOfF, ""},
		{"lambda:TagResource", f, `"aws:RequestTag/x":"y"`, "POST", tagsOfF, `{"Tags":{"x":"y"}}`},
		{"lambda:UntagResource", f, `"aws:TagKeys":"team"`, "DELETE", tagsOfF + "?tagKeys=team", ""},
		{"lambda:ListTags", f, "", "GET", tagsOfF, ""},
	} {
		if c.condition != "" {
			c.condition = `,"Condition":{"ForAnyValue:StringEquals":{` + c.condition + `}}`
		}
		m.allow(account, everything, fmt.Sprintf(`{"Effect":"Deny","Action":%q,"Resource":%q%s}`, c.action, c.resource, c.condition))
		m.send(userKey, "lambda", "GET", mappingsPath, "", `^200 `) // a malformed policy would deny everything
		m.send(userKey, "lambda", c.method, c.path, c.body, `^403 AccessDeniedException .* perform: `+c.action+` `)
		m.send(sigv4.Credentials{}, "", c.method, c.path, c.body, `^403 MissingAuthenticationTokenException `)
	}
	m.send(userKey, "lambda", "GET", pathOfF, "", `^200 .*"RepositoryType":"S3"},"TagsError":`)
	if after := m.functionState(); after != before {
		t.Errorf("got the functions %s, want %s", after, before)
	}

	m.send(userKey, "lambda", "POST", functionsPath, functionRequest("g", `"Environment":{"Variables":{"A":"hunter2"}}`), `^201 `)
	testenv.Must(t, m.audit.Close(t.Context()))
	for _, want := range []string{
		`"CreateFunction".*"userName":"u".*"environment":.*"functionName":"g","role":"` + executionRole + `","zipFile":.*function:g"`,
		`"AddPermission".*"principal":"sns.amazonaws.com","statementId":"s"`,
	} {
		if !regexp.MustCompile(`"eventName":` + want).Match(m.trail.Bytes()) {
			t.Errorf("got no event with %s in the audit log", want)
		}
	}
	if secret := regexp.MustCompile(`hunter2|YWJj`).Find(m.trail.Bytes()); secret != nil {
		t.Errorf("the audit log has %s", secret)
	}
}

func TestListsOmitTheEnvironmentOfAFunctionThatTheCallerMayNotRead(t *testing.T) {
	m := startWithFunction(t, `"Environment":{"Variables":{"A":"hunter2"}}`)
	const everything = `{"Effect":"Allow","Action":"*","Resource":"*"}`
	for _, path := range []string{functionsPath, pathOfF + "/versions"} {
		m.allow(account, everything)
		m.send(userKey, "lambda", "GET", path, "", `^200 .*hunter2`)
		m.allow(account, everything, `{"Effect":"Deny","Action":"lambda:GetFunctionConfiguration","Resource":"`+lambdaPrefix+`function:f"}`)
		if list := m.send(userKey, "lambda", "GET", path, "", `^200 .*"FunctionName":"f"`); strings.Contains(fmt.Sprint(list), "hunter2") {
			t.Errorf("%s shows the environment: %v", path, list)
		}
	}
}

func TestTruncatedUploadIsRejectedInLambdasProtocol(t *testing.T) {
	conn := startLambda(t).beginRequest(functionsPath, 1<<20, `{"Code":{"ZipFile":"`+strings.Repeat("A", 1<<17))
	testenv.Must(t, conn.(*net.TCPConn).CloseWrite())
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	testenv.Must(t, err)
	defer response.Body.Close()
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusBadRequest || !json.Valid(text) {
		t.Errorf("got %d %s, want a JSON error", response.StatusCode, text)
	}
}

// beginRequest sends the headers of an unsigned request, and the start of its body.
func (m *member) beginRequest(path string, length int, start string) net.Conn {
	m.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(m.api, "http://"))
	testenv.Must(m.t, err)
	m.t.Cleanup(func() { conn.Close() })
	_, err = fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: h\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", path, length, start)
	testenv.Must(m.t, err)
	return conn
}

func TestLargeZipIsHashedAndTakesNoMemoryOrDisk(t *testing.T) {
	m := startLambda(t).seedExecutionRole()
	m.beginRequest(functionsPath, awsapi.MaxUpload, `{"Code":{"ZipFile":"`+strings.Repeat("A", 16<<20))
	if buffered := m.server.BufferedBytes(); buffered > 1<<20 {
		t.Errorf("an unfinished upload takes %d bytes", buffered)
	}

	code, stored := bytes.Repeat([]byte("\x00zip\xff"), 8<<20), directorySize(m.dir)
	m.rest("POST", functionsPath, strings.Replace(functionRequest("f"), "YWJj", base64.StdEncoding.EncodeToString(code), 1), `^201 .*`+codeHash(code))
	m.node.View(func(v raftfsm.View) {
		if f := function.All(v)[0]; f.Memory() > 4096 {
			t.Errorf("the function takes %d bytes", f.Memory())
		}
	})
	if grown := directorySize(m.dir) - stored; stored == 0 || grown > 1<<20 {
		t.Errorf("the data directory has grown from %d bytes by %d", stored, grown)
	}
	m.rest("PUT", pathOfF+"/code", `{}`, invalid("Please provide a source")) // on the same connection

	for path, length := range map[string]int{functionsPath: awsapi.MaxUpload + 1, pathOfF + "/policy": 7<<20 + 1} {
		response, err := http.ReadResponse(bufio.NewReader(m.beginRequest(path, length, "")), nil)
		testenv.Must(t, err)
		if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusRequestEntityTooLarge || !strings.Contains(string(text), fmt.Sprint(length-1)) {
			t.Errorf("%s: got %d %s, want the limit", path, response.StatusCode, text)
		}
	}
}

func TestAccountAtTheFunctionLimitIsNamed(t *testing.T) {
	testenv.RequireAll(t)
	admintest.RunOf(t, services.All(), func(*cluster.Config) {}, func(n *admintest.Node) {
		c := newTenant(n.T, n.Broker, largeAccount)
		for range lambda.MaxFunctions {
			c.must(c.do(lambda.PutFunction{Function: function.Function{Key: function.Key{Account: c.account, Name: c.next()}}}))
		}
		c.must(c.do(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1/f"}))
		c.expectError(c.createFunction("f", nil), "limit of 5000 functions")
		if kind := (&smallNode{Node: n}).findingAbout(c.account, "functions"); kind != "function-limit" {
			n.T.Errorf("got the finding %q", kind)
		}
	})
}
