package resources

import (
	"fmt"
	"strings"
	"testing"
)

func parseText(t *testing.T, text string) (*File, []Problem) {
	t.Helper()
	return Parse([]byte(text))
}

func TestEachMistakeNamesItsLineAndCause(t *testing.T) {
	const (
		q = "queues:\n  q:\n    "
		s = "queues: {q: {}, f.fifo: {}}\ntopics:\n  t:\n    subscriptions:\n      - "
	)
	for _, tt := range [][2]string{
		{"Queues: {}", `line 1: the file: unknown key "Queues"; did you mean queues?`},
		{"- a", "line 1: the file: expected a mapping"},
		{"queues:\n  - orders", "line 2: queues: expected a mapping such as orders: {}, found a list"},
		{"queues:\n  a: {}\n  a: {}", `line 3: queues: "a" is already defined on line 2`},
		{"queues:\n  a b: {}", `line 2: invalid queue name "a b"`},
		{"queues:\n  a\u200b: {}", `line 2: invalid queue name "a\u200b"`},
		{"queues:\n  a:\n  VisibilityTimeout: 5", `line 3: VisibilityTimeout is at the level of the queue names; indent it`},
		{"topics:\n  t:\n  subscriptions: [{queue: q}]", `line 3: subscriptions is at the level of the topic names; indent it`},
		{s + "{queue: q, FilterPolicy: {kind: sport}}", `line 5: subscription t -> q: invalid FilterPolicy: `},
		{"queues:\n  a: {VisibilityTimeout:5}", "line 2: queue a: unknown key \"VisibilityTimeout:5\"; put a space after the colon"},
		{q + "visibility_timeout: 5", "line 3: queue q: unknown key \"visibility_timeout\"; did you mean VisibilityTimeout?"},
		{q + "QueueArn: x", "line 3: queue q: unknown key \"QueueArn\"; valid keys are ContentBasedDeduplication, "},
		{q + "VisibilityTimeout: 60s", `line 3: queue q: invalid VisibilityTimeout "60s": expected an integer from 0 to 43200`},
		{q + "SqsManagedSseEnabled: yes", `line 3: queue q: invalid SqsManagedSseEnabled "yes": expected true or false`},
		{q + "VisibilityTimeout:", "line 3: queue q: VisibilityTimeout has no value"},
		{q + "Policy:", "line 3: queue q: Policy has no value"},
		{q + "DelaySeconds: [1]", "line 3: queue q: DelaySeconds must be a single value"},
		{q + "KmsMasterKeyId: !Ref Key", "line 3: queue q: KmsMasterKeyId has the YAML tag !Ref"},
		{q + "FifoQueue: true", "line 3: queue q: FifoQueue is \"true\", but the name does not end in .fifo"},
		{"queues:\n  q.fifo: {FifoQueue: false}", "line 2: queue q.fifo: FifoQueue is \"false\", but the name ends in .fifo"},
		{q + "ContentBasedDeduplication: true", "line 3: queue q: ContentBasedDeduplication is only valid for a FIFO queue"},
		{q + "{KmsMasterKeyId: k, SqsManagedSseEnabled: true}", "line 2: queue q: "},
		{q + "deadLetter: other", "line 3: queue q: deadLetter: expected a mapping such as {queue: orders-dlq, maxReceiveCount: 5}"},
		{q + "deadLetter: {queue: q}", "line 3: queue q: deadLetter needs queue and maxReceiveCount"},
		{q + "deadLetter: {queue: q, maxReceiveCount: 0}", `line 3: queue q: invalid maxReceiveCount "0"`},
		{q + "deadLetter: {queue: typo, maxReceiveCount: 1}", `line 3: queue q: queue "typo" is not declared`},
		{q + "deadLetter: {queue: d.fifo, maxReceiveCount: 1}\n  d.fifo:", "line 3: queue q: the dead-letter queue d.fifo has another type"},
		{q + "{RedrivePolicy: '', deadLetter: {queue: q, maxReceiveCount: 1}}", "line 3: queue q: deadLetter and RedrivePolicy set the same"},
		{q + "RedrivePolicy: {maxReceiveCount: 1}", "line 3: queue q: invalid RedrivePolicy: "},
		{q + "RedriveAllowPolicy: {redrivePermission: byQueue}", "line 3: queue q: invalid RedriveAllowPolicy: "},
		{q + "Policy: {Statement: [{Effect: Allow, Principal: '*', Action: 'sqs:Fly', Resource: '*'}]}", "line 3: queue q: invalid Policy: "},
		{q + "Policy: &p {Statement: *p}", "line 3: alias *p makes the file too large or too deeply nested"},
		{q + "&m {<<: *m}", "line 3: alias *m makes the file too large or too deeply nested"},
		{q + "tags: {'aws:x': y}", `line 3: queue q: invalid tag "aws:x"`},
		{q + "tags: {team: Bu\u0308ro}", `line 3: queue q: invalid tag "team": an accent is a separate character`},
		{"topics:\n  a.b:", `line 2: invalid topic name "a.b"`},
		{"topics:\n  t: {SignatureVersion: 3}", "line 2: topic t: invalid SignatureVersion: "},
		{"topics:\n  t: {ArchivePolicy: {}}", "line 2: topic t: ArchivePolicy is only valid for a FIFO topic"},
		{"topics:\n  t: {Subscriptions: []}", `line 2: topic t: unknown key "Subscriptions"; did you mean subscriptions?`},
		{"topics:\n  t: {subscriptions: {queue: q}}", "line 2: topic t: subscriptions: expected a list"},
		{"topics:\n  t: {tags: {a: 'b!'}}", `line 2: topic t: invalid tag "a"`},
		{s + "q", "line 5: subscription of t: expected a mapping such as {queue: orders}"},
		{s + "{queue: typo}", `line 5: subscription t -> typo: queue "typo" is not declared`},
		{s + "{queue: q.}", `line 5: subscription of t: invalid queue name "q."`},
		{s + "{queue: f.fifo}", "line 5: subscription t -> f.fifo: invalid endpoint: "},
		{s + "{queue: q, protocol: sqs}", "line 5: subscription of t: set either queue, function, or protocol and endpoint"},
		{s + "{protocol: ftp, endpoint: x}", `line 5: subscription of t: unknown protocol "ftp"`},
		{s + "{protocol: https, endpoint: 'http://u:secret@h/'}", "line 5: subscription t -> http://u:****@h/: invalid endpoint"},
		{s + "{queue: q}\n      - {queue: q}", "line 6: subscription t -> q is already declared on line 5"},
		{s + "queue: q\n        FilterPolicy: {a: {b: [c]}}", "line 6: subscription t -> q: invalid FilterPolicy: "},
		{s + "{queue: q, deadLetter: {queue: f.fifo}}", "line 5: subscription t -> q: invalid deadLetter: "},
		{s + "{queue: q, ReplayPolicy: {}}", "line 5: subscription of t: ReplayPolicy starts a one-time replay"},
	} {
		if file, problems := parseText(t, tt[0]); file != nil || len(problems) != 1 || !strings.HasPrefix(problems[0].String(), tt[1]) {
			t.Errorf("%q:\ngot  %q\nwant %s", tt[0], problems, tt[1])
		} else if strings.Contains(problems[0].String(), "\n at [") {
			t.Errorf("%q: got %q, want no position in the generated JSON", tt[0], problems)
		}
	}
}

func TestAllMistakesAreReportedInOrder(t *testing.T) {
	_, problems := parseText(t, "topics:\n  t: {subscriptions: [{queue: typo}]}\nqueues:\n  q: {DelaySeconds: -1}\nother: 1")
	if len(problems) != 3 || problems[0].Line != 2 || problems[1].Line != 4 || problems[2].Line != 5 {
		t.Errorf("got %q, want problems on lines 2, 4 and 5", problems)
	}
}

func TestValuesKeepTheirSpelling(t *testing.T) {
	file, problems := parseText(t, `
x-first: &first {VisibilityTimeout: 060, DelaySeconds: 1}
x-second: &second {DelaySeconds: 2, SqsManagedSseEnabled: False}
queues:
  007: {<<: [*first, *second]}
  true: {<<: *first, VisibilityTimeout: 5, deadLetter: {queue: 007, maxReceiveCount: "3"}}
  1e3:
    Policy: {Version: 2012-10-17, Statement: {Effect: Allow, Principal: {AWS: 123456789012}, Action: "sqs:DeleteQueue", Resource: "*"}}
  null:
topics:
  t:
    subscriptions:
      - {queue: null, FilterPolicy: {a: {z: [{numeric: [">", 1.50]}], zip: [01234, null, True, no]}}, FilterPolicyScope: MessageBody}
`)
	if problems != nil {
		t.Fatal(problems)
	}
	var got []string
	for _, q := range file.queues {
		got = append(got, fmt.Sprint(q.name, " ", q.attributes, q.senders))
	}
	got = append(got, file.subscriptions[0].attributes["FilterPolicy"])
	const want = `007 map[DelaySeconds:1 SqsManagedSseEnabled:false VisibilityTimeout:60] []
true map[DelaySeconds:1 VisibilityTimeout:5] []
1e3 map[Policy:{"Version":"2012-10-17","Statement":{"Effect":"Allow","Principal":{"AWS":"123456789012"},"Action":"sqs:DeleteQueue","Resource":"*"}}] []
null map[] [{t }]
{"a":{"z":[{"numeric":[">",1.50]}],"zip":["01234",null,true,"no"]}}`
	if text := strings.Join(got, "\n"); text != want {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
}

func TestErrorsShowNoPassword(t *testing.T) {
	for _, subscription := range []string{
		`"https://u:secret@h/"`,
		`"https://u:` + strings.Repeat("secret", 20) + `@h/"`,
		`{queue: "https://u:secret@h/"}`,
		`{protocol: https, endpoint:https://u:secret@h/}`,
		`{protocol: https, endpoint: "https://u:secret/secret@h/"}`,
		`{protocol: https, endpoint: "u:secret@h/"}`,
		`{protocol: https, endpoint: "u:secret secret@h/"}`,
		`{protocol: https, endpoint: "https://u: secret/ secret@h/"}`,
		`{protocol: sms, endpoint: "https://u:secret@h/"}`,
	} {
		_, problems := parseText(t, "topics: {t: {subscriptions: ["+subscription+"]}}")
		if got := fmt.Sprint(problems); strings.Contains(got, "secret") || !strings.Contains(got, ":****@h/") {
			t.Errorf("%s: got %s, want the password masked", subscription, got)
		}
	}
}

func TestAliasesCannotExpandWithoutBound(t *testing.T) {
	doubling := "x-0: &l0 [a]\n"
	for i := 1; i < 100; i++ {
		doubling += fmt.Sprintf("x-%[1]d: &l%[1]d [*l%[2]d, *l%[2]d]\n", i, i-1)
	}
	numbered := func(format string, count int) (text string) {
		for i := range count {
			text += fmt.Sprintf(format, i)
		}
		return text
	}
	for name, text := range map[string]string{
		"doubling": doubling + "queues: {q: {Policy: *l99}}",
		"a list in every topic": "queues: {" + numbered("q%d: {},", 1000) + "}\nx-s: &s [" + numbered("{queue: q%d},", 1000) +
			"]\ntopics: {" + numbered("t%d: {subscriptions: *s},", 1000) + "}",
		"a long text in every queue": "x-t: &t " + strings.Repeat("a", 1<<18) + "\nqueues: {" + numbered("q%d: {Policy: *t},", 1000) + "}",
	} {
		if _, problems := parseText(t, text); len(problems) != 1 || !strings.Contains(problems[0].Message, "too large") {
			t.Errorf("%s: got %d errors, want one about the size", name, len(problems))
		}
	}
	const shared = "x-p: &p {Policy: {Statement: [{Effect: Allow, Principal: '*', Action: 'sqs:SendMessage', Resource: '*'}]}}\n"
	if _, problems := parseText(t, shared+"queues: {"+numbered("q%d: *p,", 10000)+"}"); problems != nil {
		t.Errorf("10,000 queues with one policy: got %q", problems[0])
	}
}
