package awsapi_test

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/iam/identityapi"
	"holdfast.internal/internal/services/sns/snsapi"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/sigv4"
)

// pathFormat reads its only parameter from the URL path, and writes JSON with a custom content type.
type pathFormat struct{ awsapi.JSON }

func (pathFormat) ContentType() string { return "text/toy" }

func (pathFormat) Read(r *awsapi.Request) (wire.Input, int, error) {
	var form awsquery.Form
	form.Reset()
	err := form.Add([]byte("Who=" + path.Base(string(r.HTTP.Path()))))
	return form.Root(), form.Size(), err
}

func toyService() *awsapi.Service {
	greet := func(r *awsapi.Request) error {
		who, _ := r.In.Text("Who")
		r.Out.Text("Hello", who)
		return nil
	}
	actions := awsapi.Actions("toy", []awsapi.Action{
		{Name: "Greet", Run: greet, Rule: awsapi.OnAccount, Output: true},
		{Name: "Unruled", Run: greet},
	})
	return &awsapi.Service{
		Name: "toy", Actions: actions, TargetPrefix: "Toy.", Version: "2030-01-01",
		Claim: func(h *fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
			if parts := strings.Split(string(h.RequestURI()), "/"); len(parts) == 4 && parts[1] == "toy" {
				return actions[parts[2]], pathFormat{}
			}
			return nil, nil
		},
		Conditions: map[awsapi.Condition]awsapi.Error{awsapi.UnknownOperation: {Code: "NoSuchToy", Status: 404}},
		AppendError: func(_ *awsapi.Request, buf []byte, e awsapi.Error) []byte {
			return fmt.Appendf(buf, "[%s] %s", e.Code, e.Message)
		},
		AuditParameters: func(p awsapi.Parameters) { p.Texts("Who") },
		AuditResults:    []string{"Hello"},
	}
}

func TestListedServiceIsRoutedAuthorizedAndAudited(t *testing.T) {
	f := newFixture(t, sqsapi.Service(), toyService())
	for name, test := range map[string]struct {
		request *fasthttp.RequestCtx
		want    string
	}{
		"path":           {f.request(rootKey, "toy", "/toy/Greet/ann", ""), `200 text/toy {"Hello":"ann"}`},
		"target":         {f.request(rootKey, "toy", "/", `{"Who":"bob"}`, "X-Amz-Target", "Toy.Greet"), `200 application/x-amz-json-1.0 {"Hello":"bob"}`},
		"query":          {f.request(rootKey, "toy", "/", "Action=Greet&Who=eve"), "<Hello>eve</Hello>"},
		"unknown action": {f.request(rootKey, "toy", "/toy/Nope/ann", ""), "404 text/toy [NoSuchToy]"},
		"no rule":        {f.request(rootKey, "toy", "/toy/Unruled/ann", ""), "500 text/toy [InternalError]"},
		"denied":         {f.request(userKey, "toy", "/toy/Greet/ann", ""), "[AccessDenied] User: arn:aws:iam::" + account + ":user/u is not authorized to perform: toy:Greet on resource: arn:aws:toy:us-east-1:" + account + ":* "},
		"unsigned":       {f.request(sigv4.Credentials{}, "", "/toy/Greet/ann", ""), "403 text/toy [MissingAuthenticationToken]"},
		"other scope":    {f.request(rootKey, "sqs", "/toy/Greet/ann", ""), "403 text/toy [SignatureDoesNotMatch]"},
		"not parsed":     {f.request(rootKey, "toy", "/toy/Greet/ann", "", "Content-Encoding", "br"), "415 text/toy [UnsupportedMediaType]"},
	} {
		if got := f.serve(test.request); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %s, want %s in it", name, got, test.want)
		}
	}
	f.log.Close(t.Context())
	want := regexp.MustCompile(`"eventSource":"toy.amazonaws.com","eventName":"Greet".*"who":"bob".*"hello":"bob"`)
	if !want.Match(f.trail.Bytes()) {
		t.Errorf("got the audit log %s, want a match of %s", &f.trail, want)
	}
}

func TestDefaultErrorDocumentIsInTheProtocolOfTheRequest(t *testing.T) {
	toy := toyService()
	toy.AppendError = nil
	f := newFixture(t, toy)
	for want, request := range map[string]*fasthttp.RequestCtx{
		`{"__type":"com.amazon.coral.service#AccessDeniedException","Message":"User: `: f.request(userKey, "toy", "/", "{}", "X-Amz-Target", "Toy.Greet"),
		"<Code>AccessDenied</Code>": f.request(userKey, "toy", "/", "Action=Greet"),
	} {
		if got := f.serve(request); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s in it", got, want)
		}
	}
}

func TestQueryRequestsFindTheirService(t *testing.T) {
	f := newFixture(t, sqsapi.Service(), snsapi.Service(), identityapi.IAM(), identityapi.STS())
	const queueURL = "/" + account + "/q"
	for _, test := range []struct{ path, body, scope, want string }{
		{"/", "Action=GetUser&Version=2012-11-05", "sqs", "iam"},
		{"/", "Action=ListQueues&Version=2010-03-31", "sqs", "sns"},
		{"/", "Action=ListTopics&Version=2012-11-05", "sns", "queue"},
		{"/", "Action=ListTopics&Version=2010-05-08", "iam", "sns"},
		{"/", "Action=ListQueues", "sns", "queue"},
		{"/", "Action=AddPermission", "sns", "sns"},
		{"/", "Action=AddPermission", "iam", "queue"},
		{queueURL, "Action=AddPermission", "sns", "queue"},
		{"/", "Action=Nope&Version=2011-06-15", "sns", "sts"},
		{"/", "Action=Nope&Version=other", "sns", "sns"},
		{"/", "Action=Nope&Version=other", "iam", "queue"},
		{queueURL, "Action=Nope", "iam", "iam"},
	} {
		got := f.serve(f.request(rootKey, test.scope, test.path, test.body))
		if !strings.Contains(got, "://"+test.want+".amazonaws.com/doc/") {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}
