package resources

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testbroker"
)

func TestPlainTextTemplateGetsItsQuotes(t *testing.T) {
	for typed, want := range map[string]string{
		`"Order <id> shipped"`:    `"Order <id> shipped"`,
		`'"Order <id> shipped"'`:  `"Order <id> shipped"`,
		`<id> is "late"`:          `"<id> is \"late\""`,
		`"[ALERT] <id>"`:          `"[ALERT] <id>"`,
		`"Order <id>\nshipped\n"`: "\"Order <id>\"\n\"shipped\"",
		`<id>`:                    `<id>`,
		`"[<id>]"`:                `[<id>]`,
	} {
		file, problems := parseText(t, ruleFile+oneTarget+"{queue: q, InputTransformer: {InputPathsMap: {id: $.detail.items[0].id}, InputTemplate: "+typed+"}}")
		if file == nil {
			t.Errorf("%s: %v", typed, problems)
		} else if got := file.rules[0].targets[0].settings.InputTransformer; string(got.InputTemplate) != want || got.InputPathsMap["id"] != "$.detail.items[0].id" {
			t.Errorf("%s: got %+v, want %s", typed, got, want)
		}
	}
	if file, problems := parseText(t, ruleFile+oneTarget+"{queue: q, Input: 1 2}"); file == nil {
		t.Errorf("a sequence of values, which the API accepts: %v", problems)
	}
	expectProblems(t, ruleFile+oneTarget, [][2]string{
		{`{queue: q, Input: "hello"}`, "line 10: rule shop/r: target a: Input must be JSON; write a mapping, or give a text both kinds of quotes"},
		{`{queue: q, InputTransformer: {InputTemplate: '{"a": 1'}}`, "line 10: rule shop/r: target a: Invalid InputTemplate"},
	})
}

func TestSplitValueIsKeptWithAWarning(t *testing.T) {
	withBroker(t, func(t *testing.T, b *testbroker.Broker) {
		warnings := expectChanges(t, b, ruleFile+oneTarget+"{queue: q, Input: {amount: 1,000}}", "create rule shop/r]")
		if !strings.HasPrefix(warnings, "[line 10: the comma") {
			t.Errorf("got warnings %s", warnings)
		}
	})
}

func TestSplitValueExplainsAnError(t *testing.T) {
	_, problems := parseText(t, "buses:\n  shop: {Description: Orders, returns}")
	if got := fmt.Sprint(problems); !strings.Contains(got, `unknown key "returns"`) || !strings.Contains(got, "; the comma before column 31") {
		t.Errorf("got %s", got)
	}
}
