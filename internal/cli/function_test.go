package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

const mappedFile = "queues: {orders: {eventSourceMappings: [{function: ship}]}}"

// heldFunction serves a function whose calls block until release is called, and then fail with an error that quotes the
// event.
func heldFunction(t *testing.T) (url string, release func()) {
	released := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Records []struct{ Body string } }
		json.NewDecoder(r.Body).Decode(&event)
		<-released
		http.Error(w, fmt.Sprint("cannot ship ", event.Records), http.StatusInternalServerError)
	}))
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(server.Close)
	t.Cleanup(release)
	return server.URL, release
}

// awaitFunctions runs "holdfast function list" until its output contains text.
func (s *served) awaitFunctions(text string, flags ...string) string {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		got := command(s.t, 0, append([]string{"function", "list", "--admin", s.Admin}, flags...)...)
		if strings.Contains(got, text) {
			return got
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("got %s, want %s", got, text)
		}
	}
}

func (s *served) onlyMapping() lambdaadmin.Mapping {
	s.t.Helper()
	var list lambdaadmin.FunctionList
	if err := json.Unmarshal([]byte(s.awaitFunctions("", "--json")), &list); err != nil || len(list.Mappings) != 1 {
		s.t.Fatalf("got %+v, %v, want one mapping", list, err)
	}
	return list.Mappings[0]
}

func TestFunctionListSaysWhatToAdd(t *testing.T) {
	s := serve(t, t.TempDir())
	checkSaid(t, s.awaitFunctions(""), "holdfast function bind NAME URL")
	checkSaid(t, s.awaitFunctions("", "--json"), `{"functions":[],"mappings":[]}`)
	command(t, 0, "settings", "set", "lambda", "ship="+s.API, "--admin", s.Admin)
	checkSaid(t, s.awaitFunctions(""), "ship      30s      32           "+s.API, "No event source mappings")
}

func TestEveryNodeShowsTheLeadersMappings(t *testing.T) {
	function, release := heldFunction(t)
	members := freeMembers(t, 3)
	var nodes []*served
	for i := range members {
		nodes = append(nodes, serve(t, t.TempDir(), "--node", fmt.Sprint("n", i), "--cluster", strings.Join(members, ","), "--insecure-peers",
			"--lambda", "ship="+function, "--resources", resourcesFile(t, mappedFile)))
	}
	for _, s := range nodes {
		awaitPage(t, s.API+"/health/ready", `"ready":true`)
	}
	var applies sync.WaitGroup
	for _, s := range nodes {
		applies.Go(func() { s.apply(0, strings.Replace(mappedFile, "ship", "ship, BatchSize: 1", 1)) })
	}
	applies.Wait()
	command(t, 0, "queue", "send", "orders", "parcel", "--admin", nodes[0].Admin)
	for _, s := range nodes {
		s.awaitFunctions(`"running_calls":1`, "--json")
		awaitPage(t, s.Admin+"/functions", `"batch_size":1,`)
		s.onlyMapping()
	}
	release()
	var metrics string
	for _, s := range nodes {
		s.awaitFunctions("cannot ship [{parcel}]")
		metrics += get(t, http.DefaultClient, s.Admin+"/metrics", http.StatusOK)
	}
	if got := strings.Count(metrics, "\n"+`holdfast_lambda_call_seconds_count{function="ship",outcome="failure"} `); got != 1 {
		t.Errorf("%d nodes report the failed call, want the leader", got)
	}

	command(t, 0, "settings", "set", "lambda", "", "--admin", nodes[0].Admin)
	for _, s := range nodes {
		awaitPage(t, s.Admin+"/trouble?fresh=true", "does not invoke ship: the function has no URL")
	}
	nodes[0].stop()
	nodes[1].stop()
	checkSaid(t, nodes[2].awaitFunctions("no statistics: the leader did not respond", "--stale"), "orders  ship")
}

func TestCallersSeeOnlyTheirPartOfFunctions(t *testing.T) {
	const other = "111122223333"
	function, release := heldFunction(t)
	release()
	s, directory := serveGuarded(t)
	command(t, 0, "settings", "set", "lambda", "ship="+strings.Replace(function, "//", "//u:hunter2@", 1)+"/hook")
	clitest.WriteFile(t, filepath.Join(directory, "secret"), "the secret of all users\n")
	user := func(name, policy string) string {
		return fmt.Sprintf(`{"name":%q,"attach":[%q],"keys":[{"id":%[1]q,"secret_file":"secret"}]}`, name, policy)
	}
	identities := filepath.Join(directory, "identities.json")
	clitest.WriteFile(t, identities, `{"accounts":[{"id":"000000000000","policies":{
"view":{"Statement":{"Effect":"Allow","Action":"holdfast:Read","Resource":"*"}},
"queue":{"Statement":{"Effect":"Allow","Action":"holdfast:Read","Resource":"arn:aws:sqs:*:*:orders"}},
"deploy":{"Statement":{"Effect":"Allow","Action":["lambda:*","sqs:GetQueueAttributes"],"Resource":"*"}}},
"users":[`+user("boss", "AdministratorAccess")+","+user("viewer", "view")+","+user("narrow", "queue")+","+user("deployer", "deploy")+`]},
{"id":"`+other+`","users":[`+user("stranger", "AdministratorAccess")+`]}]}`)
	command(t, 0, "identities", "apply", identities)
	s.apply(0, mappedFile)
	command(t, 0, "queue", "send", "orders", "parcel")
	if got := s.awaitFunctions("cannot ship [{parcel}]"); strings.Contains(got, "hunter2") || !strings.Contains(got, "u:****@") {
		t.Errorf("got %s, want the URL without its password", got)
	}
	token := command(t, 0, "token", "add", "--scope", "read")
	command(t, 0, "settings", "set", "access", "enforce")

	t.Setenv("AWS_SECRET_ACCESS_KEY", "the secret of all users")
	for _, tt := range []struct{ variable, want, hidden string }{
		{"AWS_ACCESS_KEY_ID=boss", "parcel", "/hook"},
		{"AWS_ACCESS_KEY_ID=viewer", "details require", "/hook parcel"},
		{"AWS_ACCESS_KEY_ID=stranger", `{"functions":[],"mappings":[]}`, ""},
		{"HOLDFAST_TOKEN=" + token, "details require", "/hook parcel"},
	} {
		t.Run(strings.TrimSuffix(tt.variable, token), func(t *testing.T) {
			setVariables(t, tt.variable)
			got := command(t, 0, "function", "list", "--json")
			checkSaid(t, got, tt.want)
			for hidden := range strings.FieldsSeq(tt.hidden) {
				if strings.Contains(got, hidden) {
					t.Errorf("got %s, want no %s", got, hidden)
				}
			}
		})
	}
	setVariables(t, "AWS_ACCESS_KEY_ID=narrow")
	checkSaid(t, command(t, cmdutil.ExitNo, "function", "list"), "holdfast:Read")
	setVariables(t, "AWS_ACCESS_KEY_ID=deployer")
	checkSaid(t, s.apply(cmdutil.ExitNo, strings.Replace(mappedFile, "ship", "ship, BatchSize: 1", 1)), "orders -> ship: User: ", "sqs:ReceiveMessage")
}

func TestPolicyCheckAndBackupsKnowMappings(t *testing.T) {
	s, directory := serve(t, t.TempDir()), t.TempDir()
	run := func(exit int, args ...string) string { return command(t, exit, append(args, "--admin", s.Admin)...) }
	run(0, "settings", "set", "lambda", "ship="+s.API)
	s.apply(0, mappedFile)
	const prefix = "arn:aws:lambda:us-east-1:000000000000:"
	arn, document := prefix+"event-source-mapping:"+s.onlyMapping().UUID, filepath.Join(directory, "policy.json")
	clitest.WriteFile(t, document, `{"Statement":[{"Effect":"Allow","Action":"lambda:*","Resource":"`+prefix+`*"},
{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"b"}}}]}`)
	run(0, "policy", "put", "p", document)
	run(0, "user", "add", "u", "--policy", "p")
	run(0, "policy", "check", "u", "lambda:CreateEventSourceMapping", "*")
	run(0, "policy", "check", "u", "lambda:ListEventSourceMappings", "*")
	run(0, "policy", "check", "u", "lambda:DeleteEventSourceMapping", arn)
	response, err := http.Post(s.API+"/2017-03-31/tags/"+arn, "application/json", strings.NewReader(`{"Tags":{"team":"b"}}`))
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	run(cmdutil.ExitNo, "policy", "check", "u", "lambda:DeleteEventSourceMapping", arn)

	file := filepath.Join(directory, "backup")
	run(0, "snapshot", "save", file)
	checkSaid(t, command(t, 0, "snapshot", "verify", file), "; 1 event source mappings\n")
	checkSaid(t, command(t, 0, "snapshot", "verify", file, "--json"), `"other_resources":{"event_source_mappings":1}`)
}

func TestApplyConvergesOnMappings(t *testing.T) {
	const (
		full = `queues:
  orders:
    eventSourceMappings:
      - function: ship
        Enabled: false
        BatchSize: 100
        MaximumBatchingWindowInSeconds: 5
        FunctionResponseTypes: [ReportBatchItemFailures]
        ScalingConfig: {MaximumConcurrency: 5}
        FilterCriteria: {Filters: [{Pattern: {body: {n: [{numeric: ["<", 5]}]}}}]}
`
		reset = `queues: {orders: {eventSourceMappings: [{function: ship, Enabled: true, BatchSize: 10, MaximumBatchingWindowInSeconds: 0,
  FunctionResponseTypes: [], ScalingConfig: {}, FilterCriteria: {}}]}}`
		created   = "create queue orders\ncreate event source mapping orders -> ship\n"
		unchanged = "0 created, 0 updated, 2 unchanged\n"
	)
	function, _ := heldFunction(t)
	audit := filepath.Join(t.TempDir(), "audit.log")
	s := serve(t, t.TempDir(), "--lambda", "ship="+function, "--audit-log", audit)
	s.expectApply(full, created+"dry run: 2 to create, 0 to update, 0 unchanged\n", "--dry-run")
	s.expectApply(full, created+"2 created, 0 updated, 0 unchanged\n")
	s.expectApply(full, unchanged)
	s.expectApply(mappedFile, unchanged)
	checkSaid(t, s.apply(0, reset, "--dry-run"), `BatchSize "100" -> "10", Enabled "false" -> "true", FilterCriteria, `)
	if m := s.onlyMapping(); m.State != "Disabled" || m.BatchSize != 100 || m.MaximumConcurrency != 5 || m.Filters != 1 || !m.ReportBatchItemFailures {
		t.Errorf("got %+v, want the mapping of the first file", m)
	}
	for _, file := range []string{reset, full} {
		checkSaid(t, s.apply(0, file), "0 created, 1 updated")
		s.expectApply(file, unchanged)
	}
	checkSaid(t, s.apply(cmdutil.ExitNo, strings.Replace(mappedFile, "ship", "typo", 1)), "line 1: event source mapping orders -> typo: Function does not exist")

	s.stop()
	data, _ := os.ReadFile(audit)
	trail := string(data)
	if creates, updates := strings.Count(trail, `"CreateEventSourceMapping"`), strings.Count(trail, `"UpdateEventSourceMapping"`); creates != 2 || updates != 2 {
		t.Errorf("got %d creates and %d updates in the audit log, want 2 of each:\n%s", creates, updates, trail)
	}
}

func TestApplyRecreatesAMappingOnceItsDeletionHasFinished(t *testing.T) {
	function, release := heldFunction(t)
	s := serve(t, t.TempDir(), "--lambda", "ship="+function, "--resources", resourcesFile(t, mappedFile))
	command(t, 0, "queue", "send", "orders", "parcel", "--admin", s.Admin)
	s.awaitFunctions(`"running_calls":1`, "--json")
	s.awaitFunctions("Enabled")
	old := s.onlyMapping().UUID
	if err := s.operatorClients().REST(t.Context(), http.MethodDelete, "/2015-03-31/event-source-mappings/"+old, nil, nil); err != nil {
		t.Fatal(err)
	}
	checkSaid(t, s.apply(0, mappedFile, "--dry-run"), "create event source mapping")
	time.AfterFunc(300*time.Millisecond, release)
	checkSaid(t, s.apply(0, mappedFile), "1 created")
	if s.onlyMapping().UUID == old {
		t.Error("the deleted mapping is still there")
	}
}

func TestRestoredMappingIsReportedAsPaused(t *testing.T) {
	function, _ := heldFunction(t)
	s := serve(t, t.TempDir(), "--lambda", "ship="+function, "--resources", resourcesFile(t, mappedFile))
	backup, data := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	command(t, 0, "snapshot", "save", backup, "--admin", s.Admin)
	command(t, 0, "snapshot", "restore", backup, "--data", data)
	s = serve(t, data)
	s.awaitFunctions("Enabled (paused by a restore)")
	checkSaid(t, s.apply(0, mappedFile), "a restore has paused it", "2 unchanged")
	checkSaid(t, command(t, cmdutil.ExitNo, "doctor", "queues", "--admin", s.Admin), "mapping-stalled", "holdfast topic resume --all")
	command(t, 0, "topic", "resume", "--all", "--admin", s.Admin)
	s.expectApply(mappedFile, "0 created, 0 updated, 2 unchanged\n")
	if got := get(t, http.DefaultClient, s.Admin+"/trouble?fresh=true", http.StatusOK); strings.Contains(got, "mapping-stalled") {
		t.Errorf("got %s after resuming", got)
	}
}

func TestRESTParameterReachesOnlyRESTServices(t *testing.T) {
	s := serve(t, t.TempDir())
	request, _ := http.NewRequest(http.MethodPost, s.Admin+"/aws/000000000000?rest=GET+/%3FAction=ListTopics", nil)
	request.Header.Set("Amz-Sdk-Invocation-Id", "1")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode == http.StatusOK {
		t.Errorf("got %s, want an error", body)
	}
}
