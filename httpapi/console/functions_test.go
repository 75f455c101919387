package console_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
)

const tenant = "222222222222"

func (s *site) addRole(account, path, name, service string) (arn string) {
	s.t.Helper()
	trust := `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"` + service + `.amazonaws.com"}}}`
	s.changeIdentities(iam.CreateRole{Account: account, Path: path, Role: name, Trust: trust})
	return "arn:aws:iam::" + account + ":role" + path + name
}

func (s *site) createFunction(account, name string, f function.Function) {
	s.t.Helper()
	f.Key, f.Timeout = function.Key{Account: account, Name: name}, 7*time.Second
	s.apply(lambda.PutFunction{Function: f})
}

func TestCreatedFunctionShowsWhatAppliesAndCanBeDeleted(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: "*=http://{name}.fn:80/?token=sesame"})
	failed := s.queue("failed")
	s.sns("CreateTopic", "Name", "news")
	s.createFunction(ownAccount, "ship", function.Function{
		RoleARN: s.addRole(ownAccount, "/team/", "shipper", "lambda"), ReservedConcurrency: new(0), Attributes: `{"Runtime":"go"}`,
		DeadLetterARN: "arn:aws:sns:us-east-1:" + ownAccount + ":news", EventInvoke: &function.EventInvoke{OnFailure: failed.arn, MaxRetries: new(0)},
		Policy: `{"Statement":{"Effect":"Allow","Action":"lambda:InvokeFunction","Resource":"*","Principal":{"Service":"sns.amazonaws.com"}}}`,
	})
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.skip(time.Minute)
	list := s.get("/functions").want(200, "http://ship.fn:80", "http://{name}.fn:80", "pattern *").lacks("sesame")
	shown := s.click(list, "ship").want(200, "7 s", "(0 reserved)", "<dd>0 after a handler error", "Runtime", "function-throttled", "<code>sns.amazonaws.com</code>",
		"as shipper", "Dead letters go to queue failed: <strong>denied", "Dead letters go to topic news").lacks("sesame")
	s.click(shown, "team/shipper").want(200, "Trust policy")
	s.get(failed.page + "/delete").says("function ship sends failed events to it")
	s.get(newsPath + "/delete").says("function ship sends failed events to it")

	s.signInAs(ownAccount, "holdfast:Read")
	s.post("/functions/"+ownAccount+"/ship/delete", nil).want(403)
	user := s.signInAs(ownAccount, "holdfast:Read", "lambda:DeleteFunction")
	deny := `{"Statement":{"Effect":"Deny","Action":"holdfast:Read","Resource":"` + shipARN + `"}}`
	s.changeIdentities(iam.PutUserPolicy{Account: ownAccount, User: user, Policy: "deny", Document: deny})
	s.get("/map").want(200, "failed").lacks("ship")
	s.get("/function?name=ship").want(200, "No function with this name").lacks("shipper")
	s.changeIdentities(iam.DeleteUserPolicy{Account: ownAccount, User: user, Policy: "deny"})
	confirmation := s.click(s.get("/function?name=ship").lacks("ship.fn"), "Delete function…").want(200, "It will have no URL")
	for range 2 {
		s.submit(confirmation).want(200, "Function deleted", "No functions are available")
	}
}

func TestFunctionsOfTheSameNameStayApartByAccount(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.queue("orders")
	s.changeIdentities(iam.CreateAccount{ID: tenant})
	s.createFunction(tenant, "ship", function.Function{RoleARN: s.addRole(tenant, "/", "theirs", "lambda")})
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.submit(s.get("/functions/create"), "Name", "ship", "URL", "http://127.0.0.1:1/").want(200, "URL only")
	s.submit(s.get("/mappings/create?function=ship"), "Queue", "orders", "FunctionName", "ship").want(200, ">orders</a>")
	s.get("/functions").want(200, "2 functions", "no URL")

	const theirs = "/function?account=" + tenant + "&name=ship"
	form := s.click(s.get(theirs).want(200, "theirs", "no URL").lacks("orders"), "Bind URL")
	shown := s.submit(form, "URL", "http://127.0.0.1:2/").want(200, "URL bound", "<code>"+tenant+"/ship</code>")
	s.submit(s.click(shown, "Unbind…").want(200, "1 function and 0 event source mappings")).want(200, "URL unbound")

	s.submit(form, "Name", tenant+"/*", "URL", "http://{nam}/").want(400).pointsAt(t, "URL")
	list := s.submit(form, "Name", tenant+"/*", "URL", "http://{name}.a/").want(200, "URL patterns")
	s.submit(s.click(list, "Edit URL").want(200, `value="http://{name}.a/"`), "URL", "http://{name}.b/").want(200, "URL updated", "http://ship.b")
	s.submit(s.click(list, "Unbind…")).want(200).lacks("URL patterns")
	if got := s.node.Settings().Delivery.Functions; got != "ship=http://127.0.0.1:1/" {
		t.Errorf("the setting is %q", got)
	}
	s.signInAs(tenant, "holdfast:Read")
	s.get("/functions").want(200, "1 function<")
	s.get("/function?account=" + ownAccount + "&name=ship").want(403)
}

func TestFunctionListIsFilteredAndPaged(t *testing.T) {
	s := newSiteWith(t, services.All())
	var entries []string
	for i := range 150 {
		entries = append(entries, fmt.Sprintf("f%03d=http://127.0.0.1:1/", i))
	}
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: strings.Join(entries, ",")})
	first := s.get("/functions").want(200, "100 of 150", ">f099<").lacks(">f100<")
	s.click(first, "Next page").want(200, "50 of 150", ">f100<").lacks(">f099<", "Next page")
	s.get("/functions?match=F14").want(200, "10 functions", ">f149<").lacks(">f139<")
}

func TestTargetFormsBindAndKeepARole(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.queue("q")
	s.ordersRule()
	sender := s.addRole(ownAccount, "/team/", "sender", "events")
	s.addRole(ownAccount, "/", "timer", "scheduler")

	form := s.get("/rule/targets/add"+ordersRuleQuery).want(200, `<option value="sender">`).lacks(`"timer"`)
	for _, missing := range []string{"typo", "arn:aws:iam::" + ownAccount + ":role/sender"} {
		s.submit(form, "Destination", "q", "RoleArn", missing).want(400, "does not exist").pointsAt(t, "RoleArn")
	}
	s.submit(form, "Destination", "q", "RoleArn", "sender").want(200, ">team/sender</a>", "as sender")
	edit := s.get("/rule/target/edit"+ordersRuleQuery+"&id=q").want(200, `value="`+sender+`"`)
	s.submit(edit, "MaximumRetryAttempts", "1", "UseRole", "").want(200, "Target updated", ">team/sender</a>")
	s.submit(edit, "RoleArn", "").want(200, "holdfast-console", ">placeholder<")

	form = s.get("/schedules/create").want(200, `<option value="timer">`).lacks(`"sender"`)
	shown := s.submit(form, "Name", "s", "ScheduleExpression", "at(2100-01-01T00:00:00)", "Destination", "q", "RoleArn", "timer").want(200, ">timer</a>")
	edit = s.click(shown, "Edit").want(200, `name="original.RoleArn" value="timer"`)
	s.submit(edit, "Description", "d").want(200, "Schedule updated", ">timer</a>")
	s.submit(edit, "RoleArn", "").want(200, ">placeholder<")
}

func TestFunctionPageShowsAFailedInvocationByARule(t *testing.T) {
	s := newSiteWith(t, services.All())
	handler := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "out of stock", http.StatusInternalServerError)
	}))
	defer handler.Close()
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: "ship=" + handler.URL})
	s.ordersRule(`{"Id":"a","Arn":"arn:aws:lambda:us-east-1:` + ownAccount + `:function:ship"}`)
	s.submit(s.get("/bus/send"+defaultBusQuery), "source", "shop", "type", "order").want(200)
	s.awaitText("/functions/"+ownAccount+"/ship", "last_failure")
	s.get("/function?name=ship").want(200, "status 500: out of stock", "rule/orders")
}
