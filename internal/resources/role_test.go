package resources

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testbroker"
)

const (
	roleFile   = "queues: {q: {}}\nroles:\n  r:\n    "
	trustsBus  = "trust: [events]\n    "
	sendPolicy = "{Statement: {Effect: Allow, Action: 'sqs:SendMessage', Resource: 'arn:aws:sqs:*:*:q'}}"
)

func TestMistakesInRolesNameTheirLine(t *testing.T) {
	const rule = "\nbuses: {default: {rules: {a: {ScheduleExpression: rate(1 hour), targets: {t: {queue: q, %s}}}}}}"
	for _, tt := range [][2]string{
		{"attach: [p]", "line 3: role r: set exactly one of trust and AssumeRolePolicyDocument"},
		{trustsBus + "AssumeRolePolicyDocument: '{}'", "line 3: role r: set exactly one"},
		{"trust: [schedular]", "line 4: role r: trust must list events, lambda, scheduler, account IDs"},
		{"trust: ['arn:aws:iam::111111111111:oidc-provider/k8s.test']", "for an OIDC provider, write AssumeRolePolicyDocument"},
		{"trust: events", "line 4: role r: trust: expected a list"},
		{"AssumeRolePolicyDocument: " + sendPolicy, "line 3: role r: invalid trust policy"},
		{trustsBus + "inline: {p: {Statement: {Effect: Allow, Action: 'sqs:*'}}}", "line 5: role r: inline policy p: statement 1"},
		{trustsBus + "inline: {p: " + sendPolicy + ", P: " + sendPolicy + "}", "line 5: role r: inline policy P is already declared"},
		{trustsBus + "MaxSessionDuration: 60", "line 3: role r: The specified value '60' for maxSessionDuration"},
		{trustsBus + "Path: team", "line 3: role r: The specified value for path"},
		{trustsBus + "\n  R: {trust: [events]}", "line 6: role R: role r is already declared"},
		{trustsBus + fmt.Sprintf(rule, "role: s"), `role "s" is not declared; check the name, add it under roles, or set RoleArn to`},
		{trustsBus + fmt.Sprintf(rule, "role: r, RoleArn: ''"), "role and RoleArn set the same member"},
	} {
		if file, problems := parseText(t, roleFile+tt[0]); file != nil || len(problems) != 1 || !strings.Contains(problems[0].String(), tt[1]) {
			t.Errorf("%q:\ngot  %q\nwant %s", tt[0], problems, tt[1])
		}
	}
}

func TestRoleFollowsItsDeclaration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		const (
			inTeam   = "Path: /team/\n    "
			schedule = "\nscheduleGroups: {default: {schedules: {s: {ScheduleExpression: rate(1 hour), target: {queue: q, role: r}}}}}"
			trusts   = "trust: [scheduler, 111111111111]\n    "
		)
		large := strings.Replace(sendPolicy, ":q'", ":"+strings.Repeat("q", 6_000)+"'", 1)
		for _, step := range [][2]string{
			{trustsBus + "attach: [AWSLambdaRole]\n    inline: {send: " + sendPolicy + "}\n    tags: {team: a}", "[create role r create queue q]"},
			{
				trustsBus + "attach: ['arn:aws:iam::aws:policy/AWSDenyAll']\n    inline: {a: " + large + "}",
				`[update role r: inline.a, inline.send, attach "" -> "AWSDenyAll", attach "AWSLambdaRole" -> ""]`,
			},
			{trustsBus + "inline: {b: " + large + "}", "[update role r: inline."}, // a and b do not fit together
			{
				trusts + "Description: d\n    tags: {team: b}",
				`[update role r: AssumeRolePolicyDocument, Description "" -> "d", tags.team "a" -> "b", inline.b]`,
			},
			{trusts + "Description: d" + schedule, "[create schedule default/s]"},
		} {
			file, problems := parseText(t, roleFile+inTeam+step[0])
			if problems != nil {
				t.Fatal(problems)
			}
			for run, want := range []string{step[1], step[1], "[]"} {
				report, err := Apply(t.Context(), b.Clients, file, Options{DryRun: run == 0})
				if got := fmt.Sprint(report.Changes); err != nil || len(report.Rejected) > 0 || !strings.HasPrefix(got, want) {
					t.Fatalf("run %d of %.200q: got %s, %v, %v; want %s", run, step[0], got, report.Rejected, err, want)
				}
			}
		}
		var stored scheduleRequest
		if err := b.REST(t.Context(), "GET", "/schedules/s", nil, &stored); err != nil || !strings.HasSuffix(*stored.Target.RoleArn, ":role/team/r") {
			t.Errorf("got %+v, %v; want the declared role", stored.Target, err)
		}

		for text, want := range map[string]string{trusts: `has the Path "/team/"`, inTeam + trusts + "attach: [nope]": `policy "nope" does not exist`} {
			file, _ := parseText(t, roleFile+text+schedule)
			report, err := Apply(t.Context(), b.Clients, file, Options{})
			if got := fmt.Sprint(report.Rejected); err != nil || !strings.Contains(got, want) || !strings.Contains(got, "skipped because role r") || report.Remaining.Len() != 2 {
				t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
			}
		}
	})
}

func TestSeveralCallersApplyTheSameRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		for _, name := range []string{"a", "b"} {
			file, _ := parseText(t, roleFile+trustsBus+"tags: {team: "+name+"}\n    inline: {"+name+": "+sendPolicy+"}")
			var callers sync.WaitGroup
			for range 5 {
				callers.Go(func() {
					if report, err := Apply(t.Context(), b.Clients, file, Options{}); err != nil || len(report.Rejected) > 0 {
						t.Errorf("got %v, %v", report.Rejected, err)
					}
				})
			}
			callers.Wait()
		}
	})
}

func TestRejectedDeclarationLeavesTheRoleUnchanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		var attach []string
		for i := range 21 { // one more than a role can have
			attach = append(attach, fmt.Sprint("p", i))
			create := iam.CreatePolicy{Account: b.Account, Policy: attach[i], Document: `{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}`}
			if _, err := b.Node.Do(t.Context(), iam.Update{Changes: []iam.Change{create}}); err != nil {
				t.Fatal(err)
			}
		}
		tooMany := "trust: [scheduler]\n    tags: {team: b}\n    attach: [" + strings.Join(attach, ",") + "]"
		for _, text := range []string{tooMany, trustsBus + "attach: [AWSDenyAll]", tooMany} {
			file, _ := parseText(t, roleFile+text)
			before := b.Node.Identities().Role(b.Account, "r")
			report, err := Apply(t.Context(), b.Clients, file, Options{})
			rejected := strings.Contains(fmt.Sprint(report.Rejected), "PoliciesPerRole")
			if after := b.Node.Identities().Role(b.Account, "r"); err != nil || rejected != (text == tooMany) || rejected != (after == before) {
				t.Errorf("%q: got %v, %v and the role %+v", text, report.Rejected, err, after)
			}
		}
	})
}

func TestTrustPolicyThatCannotMatchGetsAWarning(t *testing.T) {
	file, problems := parseText(t, roleFile+"AssumeRolePolicyDocument: {Statement: {Effect: Allow, Action: 'sts:AssumeRole', Principal: {Federated: p}}}")
	if problems != nil || !strings.Contains(fmt.Sprint(file.warnings), "role r: trust policy: statement 1: a Federated principal needs") {
		t.Errorf("got %v, %v", file, problems)
	}
}
