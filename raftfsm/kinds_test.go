package raftfsm

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var (
	commandKinds = slices.Concat(machineKinds.Commands, SQS.Commands, SNS.Commands, IAM.Commands)
	resultKinds  = slices.Concat(SQS.Results, SNS.Results, IAM.Results)
)

func bodiesOf(c Command) int {
	c, _ = Unguard(c)
	return builtin.describe(c).Bodies
}

// TestKindNumbers pins the kind numbers, which are stored on disk. Lines may be added, but never changed.
func TestKindNumbers(t *testing.T) {
	wantCommands := []string{
		"1 SendMessageBatch", "2 ReceiveMessage", "3 DeleteMessageBatch", "4 ChangeMessageVisibilityBatch",
		"138 SendAttempt",
		"5 Pulse", "30 PublishBatch", "6 GetQueueUrl", "7 GetQueueAttributes", "8 SetQueueAttributes", "9 CreateQueue",
		"10 DeleteQueue", "11 PurgeQueue", "12 ListQueues", "13 ListDeadLetterSourceQueues",
		"14 ListQueueTags", "15 TagQueue", "16 UntagQueue",
		"17 StartMessageMoveTask", "18 CancelMessageMoveTask", "19 ListMessageMoveTasks", "20 ReplacePolicy",
		"21 RedriveMessage", "22 OpenSession", "23 MarkMessageDamaged", "24 DiscardMessage",
		"29 ImportRedrivePolicy",
		"31 CreateTopic", "32 DeleteTopic", "33 ListTopics", "34 GetTopicAttributes", "35 SetTopicAttributes",
		"36 ReplaceTopicPolicy", "37 TagResource", "38 UntagResource", "39 ListTagsForResource",
		"40 PutDataProtectionPolicy", "41 GetDataProtectionPolicy", "42 Subscribe", "43 ConfirmSubscription",
		"44 Unsubscribe", "45 ListSubscriptions", "46 ListSubscriptionsByTopic", "47 GetSubscriptionAttributes",
		"48 SetSubscriptionAttributes", "49 SetSMSAttributes", "50 GetSMSAttributes",
		"60 AddSigningKey",
		"61 ReportAttempts", "62 UnsubscribeByLink", "63 RetryJob", "64 RetryJobs",
		"65 DropJob", "66 PauseSubscription", "67 StartRedrive", "68 StopRedrive", "69 StartTargetRedrive",
		"80 ReplayStep",
		"81 PublishEvents", "82 DeliverToTargets", "83 PutTarget", "84 RemoveTarget", "85 DeleteInternalTopic", "86 RedriveStep",
		"87 EndInvocation",
		"95 Refound", "96 NoteLag", "97 ThrottledPulse", "98 ChangeFunctionURL", "99 ChangeStandby",
		"100 UpdateIdentities",
		"128 Form", "129 SetSetting", "130 SetVersion",
		"131 StartCarefulMoveTask", "132 ControlMessages", "133 ParkGroup", "134 UnparkGroup", "135 UnparkGroups",
		"139 ReleaseMessages",
		"144 Confirmed",
	}
	wantResults := []string{
		"1 SendMessageBatchResult", "2 ReceiveMessageResult", "3 BatchResult", "4 Done",
		"5 GetQueueAttributesResult", "6 ListQueuesResult", "7 ListDeadLetterSourceQueuesResult",
		"8 ListQueueTagsResult",
		"9 CancelMessageMoveTaskResult", "10 ListMessageMoveTasksResult", "11 ReplacePolicyResult",
		"12 RedriveMessageResult", "13 UnparkGroupsResult",
		"20 PublishBatchResult", "21 TopicDone", "22 ListTopicsResult", "23 GetTopicAttributesResult",
		"24 ReplaceTopicPolicyResult", "25 ListTagsForResourceResult", "26 GetDataProtectionPolicyResult",
		"27 SubscribeResult", "28 ConfirmSubscriptionResult", "29 ListSubscriptionsResult",
		"30 GetSubscriptionAttributesResult", "31 GetSMSAttributesResult",
		"32 ReportAttemptsResult", "33 RetryJobsResult",
		"100 IdentitiesUpdated",
	}
	slices.Sort(wantCommands)
	slices.Sort(wantResults)
	if got := rows(commandKinds); !slices.Equal(got, wantCommands) {
		t.Errorf("commands: got %q, want %q", got, wantCommands)
	}
	if got := rows(resultKinds); !slices.Equal(got, wantResults) {
		t.Errorf("results: got %q, want %q", got, wantResults)
	}
	wantErrors := []string{"250 IdentityError", "252 TopicError", "253 SessionError", "254 SettingError", "255 QueueError"}
	if got := rows(slices.Concat(machineKinds.Errors, SQS.Errors, SNS.Errors, IAM.Errors)); !slices.Equal(got, wantErrors) {
		t.Errorf("errors: got %q, want %q", got, wantErrors)
	}
}

func rows(kinds []fsm.Kind) []string {
	var list []string
	for _, k := range kinds {
		list = append(list, fmt.Sprint(k.Number, " ", k.Name))
	}
	slices.Sort(list)
	return list
}

// TestEveryCommandHasAKind checks that every sqs and sns type with a command or result marker method has a kind.
func TestEveryCommandHasAKind(t *testing.T) {
	for _, core := range []string{"sqs", "sns"} {
		marked := map[string][]string{}
		for _, d := range declarations(t, "../"+core) {
			f, ok := d.(*ast.FuncDecl)
			if ok && f.Recv != nil && (f.Name.Name == "Target" || f.Name.Name == core+"Result") {
				receiver := f.Recv.List[0].Type.(*ast.Ident).Name
				marked[f.Name.Name] = append(marked[f.Name.Name], receiver)
			}
		}
		for marker, names := range map[string][]string{"Target": nameList(commandKinds), core + "Result": nameList(resultKinds)} {
			if len(marked[marker]) == 0 {
				t.Errorf("no type has the method %s", marker)
			}
			for _, name := range marked[marker] {
				if core == "sns" && name == "Done" {
					name = "TopicDone"
				}
				if !slices.Contains(names, name) {
					t.Errorf("%s.%s has no kind", core, name)
				}
			}
		}
	}
}

func nameList(kinds []fsm.Kind) []string {
	var list []string
	for _, k := range kinds {
		list = append(list, k.Name)
	}
	return list
}

func declarations(t *testing.T, dir string) []ast.Decl {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var decls []ast.Decl
	for _, name := range names {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		decls = append(decls, f.Decls...)
	}
	return decls
}

// filledCommands returns one command of each kind, with every field set.
func filledCommands() []Command {
	return []Command{
		filled[sqs.CreateQueue](), filled[sqs.DeleteQueue](), filled[sqs.GetQueueUrl](),
		filled[sqs.ListQueues](), filled[sqs.GetQueueAttributes](), filled[sqs.SetQueueAttributes](),
		filled[sqs.TagQueue](), filled[sqs.UntagQueue](), filled[sqs.ListQueueTags](),
		filled[sqs.ListDeadLetterSourceQueues](), filled[sqs.PurgeQueue](), filled[sqs.SendMessageBatch](),
		filled[sqs.ReceiveMessage](), filled[sqs.DeleteMessageBatch](), filled[sqs.ChangeMessageVisibilityBatch](),
		filled[sqs.StartMessageMoveTask](), filled[sqs.CancelMessageMoveTask](), filled[sqs.ListMessageMoveTasks](),
		filled[sqs.StartCarefulMoveTask](),
		filled[sqs.ControlMessages](), filled[sqs.ParkGroup](), filled[sqs.UnparkGroup](), filled[sqs.UnparkGroups](),
		filled[sqs.ReplacePolicy](), filled[sqs.RedriveMessage](), filled[sqs.MarkMessageDamaged](), filled[sqs.DiscardMessage](),
		filledForm(),
		filledUpdate(),
		filled[sqs.SendAttempt](), filled[sqs.ReleaseMessages](), filled[sqs.ImportRedrivePolicy](),
		Confirmed{Key: filled[[16]byte](), Seen: filled[sqs.Seen](), Command: filled[sqs.SendMessageBatch]()},
		SetVersion{Version: StateVersion},
		binding.Change{Operation: binding.Replace, Name: "a", URL: "b"},
		standby.Change{Name: "s1", Listed: true},
		ForceNew{ClusterID: "another", PauseEndpoints: true},
		filled[NoteLag](), filled[OpenSession](), filled[Tick](), filled[ThrottledTick](), filled[SetSetting](),
		filled[sns.ReportAttempts](), filled[sns.UnsubscribeByLink](), filled[sns.RetryJob](), filled[sns.RetryJobs](),
		filled[sns.DropJob](), filled[sns.PauseSubscription](), filled[sns.StartRedrive](), filled[sns.StopRedrive](),
		filled[sns.ReplayStep](), filled[sns.StartTargetRedrive](),
		sns.PublishEvents{Topic: filled[sns.TopicKey](), Events: []sns.EventEntry{{ID: filled[sns.MessageID](), TraceHeader: "trace"}}},
		sns.DeliverToTargets{Topic: filled[sns.TopicKey](), Entries: []sns.TargetEntry{{Target: filledTarget(), Invalid: true}}},
		sns.PutTarget{Topic: filled[sns.TopicKey](), Config: filledTarget(), Transient: true},
		sns.EndInvocation{
			Report: filled[sns.Report](), Event: filled[sns.MessageID](), Sender: filled[sns.FailureSender](),
			Messages: []sns.FailureMessage{{Destination: "queue"}}, OfFailure: true,
		},
		filled[sns.RemoveTarget](), filled[sns.DeleteInternalTopic](),
		sns.RedriveStep{Subscription: filled[sns.SubscriptionKey](), Records: []sns.RedriveRecord{{Body: 7}}},
		filledPublish(), filled[sns.CreateTopic](), filled[sns.DeleteTopic](), filled[sns.ListTopics](),
		filled[sns.GetTopicAttributes](), filled[sns.SetTopicAttributes](), filled[sns.ReplaceTopicPolicy](),
		filled[sns.TagResource](), filled[sns.UntagResource](), filled[sns.ListTagsForResource](),
		filled[sns.PutDataProtectionPolicy](), filled[sns.GetDataProtectionPolicy](), filled[sns.Subscribe](),
		filled[sns.ConfirmSubscription](), filled[sns.Unsubscribe](), filled[sns.ListSubscriptions](),
		filled[sns.ListSubscriptionsByTopic](), filled[sns.GetSubscriptionAttributes](),
		filled[sns.SetSubscriptionAttributes](), filled[sns.SetSMSAttributes](), filled[AddSigningKey](), filled[sns.GetSMSAttributes](),
	}
}

func filledTarget() target.Target {
	spec := target.Spec{ARN: "a", DeadLetterARN: "b", GroupID: "c", MaxAgeSeconds: 300, MaxRetries: 185, CheckPolicy: true}
	return target.Target{ID: filled[target.ID](), SourceARN: "d", Spec: spec}
}

// filledForm returns a Form with every field set and a valid state version.
func filledForm() Form {
	c := filled[Form]()
	c.Settings.Version = StateVersion
	return c
}

// filledPublish returns a PublishBatch without message contents, which are encoded separately from the command.
func filledPublish() sns.PublishBatch {
	c := filled[sns.PublishBatch]()
	c.Urgent = false // Urgent is never written to the log
	for i := range c.Entries {
		c.Entries[i].Content = nil
	}
	return c
}

func filledResults() []Result {
	return []Result{
		filled[sqs.Done](), filled[sqs.ListQueuesResult](), filled[sqs.GetQueueAttributesResult](),
		filled[sqs.ListQueueTagsResult](), filled[sqs.ListDeadLetterSourceQueuesResult](),
		filled[sqs.SendMessageBatchResult](), filled[sqs.ReceiveMessageResult](), filled[sqs.BatchResult](),
		filled[sqs.CancelMessageMoveTaskResult](), filled[sqs.ListMessageMoveTasksResult](), filled[sqs.ReplacePolicyResult](),
		filled[sqs.RedriveMessageResult](), filled[sqs.UnparkGroupsResult](),
		filled[sns.PublishBatchResult](), filled[sns.Done](), filled[sns.ListTopicsResult](),
		filled[sns.GetTopicAttributesResult](), filled[sns.ReplaceTopicPolicyResult](),
		filled[sns.ListTagsForResourceResult](), filled[sns.GetDataProtectionPolicyResult](),
		filled[sns.SubscribeResult](), filled[sns.ConfirmSubscriptionResult](), filled[sns.ListSubscriptionsResult](),
		filled[sns.GetSubscriptionAttributesResult](), filled[sns.GetSMSAttributesResult](),
		filled[sns.ReportAttemptsResult](), filled[sns.RetryJobsResult](),
		filled[iam.Updated](),
	}
}

// filled returns a T whose exported fields are all nonzero, recursively.
func filled[T any]() T {
	var v T
	n := uint64(200) // large enough to need two varint bytes
	fill(reflect.ValueOf(&v).Elem(), &n)
	return v
}

func fill(v reflect.Value, n *uint64) {
	*n++
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				fill(v.Field(i), n)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), n)
		fill(v.Index(1), n)
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), n)
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	case reflect.String:
		v.SetString(fmt.Sprint("text ", *n))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Uint8:
		v.SetUint(*n%255 + 1)
	case reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(*n)
	case reflect.Int, reflect.Int64:
		v.SetInt(-int64(*n))
	default:
		panic("fill: " + v.Kind().String())
	}
}

func bodiesFor(c Command) [][]byte {
	var bodies [][]byte
	for i := range bodiesOf(c) {
		bodies = append(bodies, fmt.Append(nil, "body ", i))
	}
	return bodies
}

func TestCommandRoundTrip(t *testing.T) {
	commands := filledCommands()
	if len(commands) != len(commandKinds) {
		t.Errorf("%d commands are tried, %d have a kind", len(commands), len(commandKinds))
	}
	zeros := []Command{sqs.CreateQueue{}, sqs.SendMessageBatch{}, sqs.ReceiveMessage{VisibilityTimeout: sqs.QueueDefault}, Form{Settings: Settings{Version: 1}}}
	for _, want := range append(commands, zeros...) {
		wantBodies := bodiesFor(want)
		b, err := AppendCommand([]byte("before"), want, wantBodies)
		if err != nil {
			t.Errorf("%T: %v", want, err)
			continue
		}
		got, gotBodies, err := DecodeCommand(bytes.TrimPrefix(b, []byte("before")))
		if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotBodies, wantBodies) {
			t.Errorf("got %#v %q %v, want %#v %q", got, gotBodies, err, want, wantBodies)
		}
	}
}

// An untag request may list more keys than a topic or queue can have tags.
func TestManyTagKeys(t *testing.T) {
	keys := make([]string, 16_000) // about what a request can hold
	for _, c := range []Command{
		sns.UntagResource{Topic: sns.TopicKey{Account: "000000000000", Name: "orders"}, Keys: keys},
		sqs.UntagQueue{Queue: sqs.QueueKey{Account: "000000000000", Name: "orders"}, Keys: keys},
	} {
		if _, err := AppendCommand(nil, c, nil); err != nil {
			t.Errorf("%T: %v", c, err)
		}
	}
}

// Decoding rejects a command that is truncated or has trailing bytes.
func TestCommandCutOff(t *testing.T) {
	for _, c := range filledCommands() {
		b, err := AppendCommand(nil, c, bodiesFor(c))
		if err != nil {
			t.Fatal(err)
		}
		for n := range len(b) {
			if _, _, err := DecodeCommand(b[:n]); err == nil {
				t.Errorf("%T: %d of %d bytes were decoded", c, n, len(b))
			}
		}
		if _, _, err := DecodeCommand(append(b, 0)); !errors.Is(err, fields.ErrTrailing) {
			t.Errorf("%T with a byte too many: got %v, want %v", c, err, fields.ErrTrailing)
		}
	}
}

func TestResultRoundTrip(t *testing.T) {
	results := filledResults()
	if len(results) != len(resultKinds) {
		t.Errorf("%d results are tried, %d have a kind", len(results), len(resultKinds))
	}
	for _, want := range append(results, Result(sqs.BatchResult{Errors: []*sqs.Error{nil, {Code: sqs.OverLimit}}})) {
		k := builtin.outcomes.of(want)
		f := fields.Walk{}
		k.Write(&f, want)
		f.Reading = true
		got := k.Read(&f)
		if err := f.End(); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %#v %v, want %#v", got, err, want)
		}
	}
}

func TestAppendCommandRefuses(t *testing.T) {
	eleven := sqs.SendMessageBatch{Entries: make([]sqs.SendEntry, 11)}
	cases := []struct {
		name    string
		command Command
		bodies  [][]byte
		want    error
	}{
		{"no command", "SendMessage", nil, errNotCommand},
		{"nothing", nil, nil, errNotCommand},
		{"pointer", &sqs.DeleteQueue{}, nil, errNotCommand},
		{"body missing", sqs.SendMessageBatch{Entries: make([]sqs.SendEntry, 2)}, make([][]byte, 1), errBodies},
		{"body too many", sqs.DeleteQueue{}, make([][]byte, 1), errBodies},
		{"batch of eleven", eleven, make([][]byte, 11), fields.ErrCount},
	}
	for _, c := range cases {
		got, err := AppendCommand([]byte("before"), c.command, c.bodies)
		if !errors.Is(err, c.want) || string(got) != "before" {
			t.Errorf("%s: got %q %v, want %v", c.name, got, err, c.want)
		}
	}
}

func TestDecodeCommandOfUnknownKind(t *testing.T) {
	for _, b := range [][]byte{nil, {0}, {77}, {200, 1, 2}} {
		if _, _, err := DecodeCommand(b); !errors.Is(err, errKind) {
			t.Errorf("%v: got %v, want %v", b, err, errKind)
		}
	}
}

// Message bodies are not copied between the log entry and Bodies.
func TestBodiesAliasTheInput(t *testing.T) {
	c := sqs.SendMessageBatch{Entries: make([]sqs.SendEntry, 1)}
	b, err := AppendCommand(nil, c, [][]byte{[]byte("body")})
	if err != nil {
		t.Fatal(err)
	}
	_, bodies, err := DecodeCommand(b)
	if err != nil {
		t.Fatal(err)
	}
	if &bodies[0][3] != &b[len(b)-1] {
		t.Error("got a copy")
	}
}

func TestCommandName(t *testing.T) {
	if got, want := CommandName(sqs.SendMessageBatch{}), "SendMessageBatch"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := CommandName(7); got != "" {
		t.Errorf("got %q, want none", got)
	}
}

// The interner distinguishes strings that hash to the same slot.
func TestInternerTellsApart(t *testing.T) {
	var names interner
	for i := range 10_000 {
		want := fmt.Sprint("queue-", i)
		if got := names.Intern([]byte(want)); got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	long := strings.Repeat("x", maxInterned+1)
	if got := names.Intern([]byte(long)); got != long {
		t.Errorf("got %q, want %q", got, long)
	}
}
