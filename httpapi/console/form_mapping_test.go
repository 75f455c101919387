package console_test

import (
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
)

// settledMapping waits until the only mapping is in the given state.
func (s *site) settledMapping(state lambda.Status) (m lambda.Mapping) {
	s.t.Helper()
	s.await("the state "+string(state), func() bool {
		s.node.View(func(v raftfsm.View) { m = lambda.Mappings(v)[0] })
		return m.Status == state
	})
	return m
}

func TestMappingForms(t *testing.T) {
	s := newSiteWith(t, services.All())
	q := s.queue("orders")
	s.click(s.get(q.page), "Create mapping").want(200, "choose Bind URL")
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: "ship=http://127.0.0.1:1/"})
	s.click(s.get("/function?name=ship"), "Create mapping").want(200, `name="original.FunctionName" value="ship"`, `<option value="orders">`)
	form := s.click(s.get(q.page), "Create mapping").want(200, `<option value="ship">`).lacks("Bind URL")
	typed := []string{"FunctionName", "ship", "MaximumConcurrency", "3", "ReportBatchItemFailures", "true", "Filters", `[{"body":{"n":[1.0]}}, {"body":["<i>"]}]`}
	for _, bad := range [][2]string{
		{"FunctionName", "nope"},
		{"Queue", "nope"},
		{"Queue", "no pe"},
		{"BatchSize", "0"},
		{"MaximumBatchingWindowInSeconds", "301"},
		{"MaximumConcurrency", "1"},
		{"Filters", "{"},
	} {
		s.submit(form, append(typed, bad[:]...)...).want(400).pointsAt(t, bad[0]).lacks("<i>")
	}
	for range 2 { // simulates a double click
		s.submit(form, typed...).want(200, "Mapping created", "Send message")
	}
	s.submit(form, "FunctionName", "ship").want(409, "already exists")

	m := s.settledMapping(lambda.Enabled)
	edit := s.followLast(s.get("/function?name=ship"), "/edit?function")
	s.submit(edit).want(200, "Mapping unchanged")
	m.BatchSize, m.KMSKeyARN = 7, "arn:aws:kms:key"
	s.apply(lambda.UpdateMapping{Key: m.Key, Revision: m.Revision, Config: m.Config})
	s.settledMapping(lambda.Enabled)
	for range 2 {
		s.submit(edit, "MaximumConcurrency", "", "ReportBatchItemFailures", "").want(200, "Mapping updated", "Create mapping")
	}
	m = s.settledMapping(lambda.Enabled)
	if m.BatchSize != 7 || m.KMSKeyARN == "" || m.MaximumConcurrency != 0 || m.ReportBatchItemFailures ||
		strings.Join(m.Filters, " ") != `{"body":{"n":[1.0]}} {"body":["<i>"]}` {
		t.Errorf("got %+v", m.Config)
	}

	s.pressDirect(s.get(q.page), "Disable").want(200, "Mapping disabled")
	s.settledMapping(lambda.Disabled)
	s.submit(edit, "Filters", "").want(200)
	if m = s.settledMapping(lambda.Disabled); m.Filters != nil {
		t.Errorf("the filters %q were kept", m.Filters)
	}
	s.pressDirect(s.get(q.page), "Enable").want(200, "Mapping enabled")
	s.settledMapping(lambda.Enabled)

	confirmation := s.click(s.get(q.page), "Delete…").want(200, "function ship", "queue orders")
	operator := s.admin
	s.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"})
	s.signInAs(ownAccount, "holdfast:Read")
	s.submit(confirmation).want(403, "lambda:DeleteEventSourceMapping")
	s.submit(edit, "BatchSize", "2").want(403, "lambda:UpdateEventSourceMapping")
	s.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	s.admin = operator
	for range 2 {
		s.submit(confirmation).want(200, "Mapping deleted")
	}
	s.await("the deletion", func() bool { return !strings.Contains(s.get(q.page).HTML, m.UUID) })
	s.submit(edit, "BatchSize", "2").want(404)
}

func TestFunctionFormsChangeOnlyTheirFunction(t *testing.T) {
	s := newSiteWith(t, services.All())
	const secretive = "pay=http://user:hunter2@127.0.0.1:1/hook?token=sesame"
	wantSetting := func(want string) {
		t.Helper()
		if got := s.node.Settings().Delivery.Functions; got != want {
			t.Fatalf("the setting is %q, want %q", got, want)
		}
	}
	s.apply(raftfsm.SetSetting{Name: "lambda", Value: secretive})
	form := s.click(s.get("/functions").lacks("hunter2", "sesame"), "Bind URL")
	typed := []string{"Name", "ship", "URL", "http://127.0.0.1:1/a"}
	for _, bad := range [][2]string{
		{"Name", "a b"}, {"Name", ".."}, {"Name", "a=http://x/?"}, {"URL", "ftp://x"}, {"URL", "http://x/,b=http://y"}, {"URL", "http://u:****@x"},
	} {
		s.submit(form, append(typed, bad[:]...)...).want(400).pointsAt(t, bad[0])
	}
	s.submit(form, append(typed, "Name", "pay")...).want(409, "already exists").pointsAt(t, "Name")
	s.submit(form, typed...)
	shown := s.submit(form, typed...).want(200, "URL bound", "30 s", "32 calls")
	edit := s.click(shown, "Edit URL")
	s.submit(edit, "URL", "http://127.0.0.1:1/b").want(200, "URL updated")
	wantSetting(secretive + ",ship=http://127.0.0.1:1/b")
	s.submit(s.click(s.get("/function?name=pay").lacks("hunter2", "sesame"), "Edit URL").lacks("hunter2")).want(200, "URL unchanged")

	s.queue("orders")
	s.submit(s.click(shown, "Create mapping"), "Queue", "orders", "FunctionName", "ship:live").want(200)
	s.get("/function?name=ship:live").want(200, "no URL of its own")
	confirmation := s.click(shown, "Unbind…").want(200, "1 event source mapping")
	for range 2 {
		s.submit(confirmation).want(200, "URL unbound")
	}
	s.submit(edit, "URL", "http://127.0.0.1:1/c").want(404)
	s.click(s.get("/functions"), "ship:live").want(200, "not configured", ">orders</a>", "Bind URL")
	s.get("/function?name=call+us").want(404)

	s.signInAs(ownAccount, "*")
	s.get("/function?name=pay").want(200, "visible only to operators", "<button disabled>Edit").lacks("127.0.0.1:1/")
	s.submit(form, typed...).want(403)
	s.post("/function/edit?name=pay", url.Values{"URL": {"http://x"}, "original.URL": {""}}).want(403)
	s.post("/function/delete?name=pay", nil).want(403)
	wantSetting(secretive)
}
