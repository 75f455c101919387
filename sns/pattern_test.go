package sns_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/sns"
)

func eventPattern(t *testing.T, text string) *sns.EventPattern {
	t.Helper()
	p, err := sns.ParseEventPattern(text)
	if err != nil {
		t.Fatalf("%.200s: %v", text, err)
	}
	return p
}

// numbered joins n copies of text with commas, replacing # with the index of each copy.
func numbered(n int, text string) string {
	copies := make([]string, n)
	for i := range copies {
		copies[i] = strings.ReplaceAll(text, "#", fmt.Sprint(i))
	}
	return strings.Join(copies, ",")
}

// thousandBranches returns three $or members (keys a, b, c) of ten alternatives each, which expand to 1,000 branches.
func thousandBranches(conditions string) string {
	or := func(key string) string { return `"$or":[` + numbered(10, `{"`+key+`":`+conditions+`}`) + `]` }
	return or("a") + "," + or("b") + "," + or("c")
}

func TestEventPatternLimits(t *testing.T) {
	const optional = `"k#":[1,{"exists":false}]`
	for name, tt := range map[string]struct {
		pattern string
		want    sns.Reason
	}{
		"4,096 characters":           {`{"a":["` + strings.Repeat("é", 4086) + `"]}`, ""},
		"4,097 characters":           {`{"a":["` + strings.Repeat("e", 4087) + `"]}`, sns.ReasonEventPatternTooLong},
		"64 keys":                    {`{` + numbered(64, `"k#":[1,2,3]`) + `}`, ""},
		"65 keys":                    {`{` + numbered(65, `"k#":[1]`) + `}`, sns.ReasonEventPatternKeys},
		"1,000 branches":             {`{` + thousandBranches("[#]") + `}`, ""},
		"1,001 branches":             {`{"$or":[{` + thousandBranches("[#]") + `},{"a":[1]}]}`, sns.ReasonEventPatternBranches},
		"2^100 alternatives":         {`{` + numbered(100, `"$or":[{"a":[#]},{"b":[#]}]`) + `}`, sns.ReasonEventPatternBranches},
		"1,000 branches of 8 keys":   {`{` + thousandBranches("[#]") + "," + numbered(5, `"k#":[1]`) + `}`, ""},
		"1,000 branches of 9 keys":   {`{` + thousandBranches("[#]") + "," + numbered(6, `"k#":[1]`) + `}`, sns.ReasonEventPatternBranches},
		"9 optional keys of 64":      {`{` + numbered(9, optional) + "," + numbered(55, `"m#":[1]`) + `}`, sns.ReasonEventPatternBranches},
		"64 levels":                  {`{"a":{"` + strings.Repeat("a.", 62) + `a":[1]}}`, ""},
		"65 levels":                  {`{"a":{"` + strings.Repeat("a.", 63) + `a":[1]}}`, sns.ReasonEventPatternKeys},
		"9 optional keys":            {`{` + numbered(9, optional) + `}`, ""},
		"9 optional keys, twice":     {`{"$or":[{"a":[1]},{"b":[1]}],` + numbered(9, optional) + `}`, sns.ReasonEventPatternBranches},
		"64 optional keys":           {`{` + numbered(64, optional) + `}`, sns.ReasonEventPatternBranches},
		"64 absent keys":             {`{` + numbered(64, `"k#":[{"exists":false}]`) + `}`, ""},
		"5 stars in many values":     {`{"a":[` + numbered(50, `{"wildcard":"*a*b*c*#*\\*"}`) + `]}`, ""},
		"6 stars":                    {`{"a":{"b":[{"wildcard":"*a*b*c*d*e*"}]}}`, sns.ReasonEventPatternStars},
		"6 stars, negated and in or": {`{"$or":[{"a":[1]},{"b":[{"anything-but":{"wildcard":["a","*a*b*c*d*e*"]}}]}]}`, sns.ReasonEventPatternStars},
		"empty object":               {`{}`, sns.ReasonFilterEmptyObject},
		"empty text":                 {``, sns.ReasonFilterNotAnObject},
		"null":                       {`null`, sns.ReasonFilterNotAnObject},
		"plain text":                 {`simple string`, sns.ReasonJSONUnknownToken},
		"leaf that is no array":      {`{"eventSource":"aws:sqs"}`, sns.ReasonFilterBadMember},
		"empty array":                {`{"eventSource":[]}`, sns.ReasonFilterEmptyArray},
	} {
		_, err := sns.ParseEventPattern(tt.pattern)
		if e, ok := errors.AsType[*sns.Error](err); (err != nil || tt.want != "") && (!ok || e.Reason != tt.want) {
			t.Errorf("%s: got %v, want %q", name, err, tt.want)
		}
	}
}

func TestEventPatternKeysMatchInOneElement(t *testing.T) {
	for _, keys := range []int{2, 5, 6, 7, 63} {
		p := eventPattern(t, `{"items":{`+numbered(keys, `"k#":[1]`)+`,"void":[{"exists":false}]}}`)
		all := numbered(keys, `"k#":1`)
		lacksFirst, lacksLast := strings.Replace(all, ":1", ":2", 1), strings.TrimSuffix(all, "1")+"2"
		for _, tt := range []struct {
			elements []string
			want     bool
		}{
			{[]string{lacksFirst, all, lacksLast}, true},
			{[]string{lacksFirst, lacksLast}, false},
			{[]string{all, `"void":true`}, true},
			{[]string{all + `,"void":true`, lacksLast}, false},
		} {
			event := `{"items":[{` + strings.Join(tt.elements, "},{") + `}]}`
			if matched, decided := p.Match(sns.NewPayload(nil, event)); matched != tt.want || !decided {
				t.Errorf("%d keys, %s: matched %v, decided %v", keys, event, matched, decided)
			}
		}
	}
}

func recordWithBody(body string) string {
	quoted, _ := json.Marshal(body)
	return `{"messageAttributes":{"body":"{}"},"body":` + string(quoted) + `,"eventSource":"aws:sqs"}`
}

func TestMatchRecord(t *testing.T) {
	const key, text, source = `{"body":{"k":["v"]}}`, `{"body":["plain"]}`, `{"eventSource":["aws:sqs"]}`
	const numeric, absent = `{"body":{"n":[{"numeric":[">=",100,"<",200]}]}}`, `{"body":{"k":[{"exists":false}]}}`
	deep := func(depth int) string {
		return `{"k":"v","a":` + strings.Repeat("[", depth-1) + strings.Repeat("]", depth-1) + `}`
	}
	for _, tt := range []struct {
		patterns           []string
		matching, filtered []string // bodies that must match, and bodies that must not
	}{
		{nil, []string{"plain"}, nil},
		{[]string{source}, []string{"plain", `{"k":"v"}`, "{", deep(1000)}, nil},
		{[]string{`{"eventSource":["other"]}`}, nil, []string{"plain", `{},"eventSource":"other"`}},
		{[]string{key}, []string{`{"k":"v"}`, " {\n\"k\": \"\\u0076\"}\n", `[{"k":"v"}]`, deep(999)}, []string{`{"k":"w"}`, "plain", `{"k":"v"`, `{"k":"v"} x`}},
		{[]string{key}, []string{"\ufeff" + `{"k":"v"}`, deep(1000), deep(5000)}, []string{"\ufeff" + `{"k":"w"}`}},
		{[]string{text}, []string{"plain"}, []string{"plainer", `["plain"]`, `{"k":"plain"}`}},
		{[]string{`{"body":["{}","12",{"exists":false}]}`}, []string{"12"}, []string{"{}"}},
		{[]string{absent}, []string{`{}`}, []string{"plain", `{"k":null}`}},
		{[]string{numeric}, []string{`{"n":100}`, `{"n":1.99e2}`}, []string{`{"n":99}`, `{"n":200}`, `{"n":"150"}`}},
		{[]string{key, text}, []string{"plain", `{"k":"v"}`}, []string{"other", `{}`}},
		{[]string{`{"$or":[` + key + `,` + text + `]}`}, []string{"plain", `{"k":"v"}`}, []string{"other", `{}`}},
	} {
		var patterns []*sns.EventPattern
		for _, p := range tt.patterns {
			patterns = append(patterns, eventPattern(t, p))
		}
		var matches sync.WaitGroup
		for i, body := range slices.Concat(tt.matching, tt.filtered) {
			matches.Go(func() {
				if got := sns.MatchRecord(patterns, recordWithBody(body)); got != (i < len(tt.matching)) {
					t.Errorf("%s on %.50q: got %v", tt.patterns, body, got)
				}
			})
		}
		matches.Wait()
	}
}

// None of these 1 MiB bodies matches. If the step limit leaves the match undecided, the record is delivered.
func TestEventPatternStepsAreBounded(t *testing.T) {
	fill := func(elements string) string {
		return "[" + strings.Repeat(elements+",", 1<<20/(len(elements)+1)-10) + elements + "]"
	}
	for name, tt := range map[string]struct {
		pattern, body string
		decided       bool
	}{
		"branches share conditions": {thousandBranches("[#]"), `{"a":` + fill(`"value"`) + `}`, true},
		"a few operators":           {`"a":[` + numbered(5, `{"prefix":"#"}`) + `]`, `{"a":` + fill(`1`) + `}`, true},
		"many operators":            {`"a":[` + numbered(200, `{"prefix":"#"}`) + `]`, `{"a":` + fill(`1`) + `}`, false},
		"many wildcards":            {`"a":[` + numbered(170, `{"wildcard":"*aa#*"}`) + `]`, `{"a":"` + strings.Repeat("a", 1<<20) + `"}`, false},
		"branches in arrays":        {thousandBranches("[1]"), fill(`{"a":1,"b":1},{"c":1}`), false},
		"many keys in arrays":       {numbered(60, `"k#":[1]`), fill(`{"k59":1},{` + numbered(59, `"k#":1`) + `}`), true},
		"branches and many keys":    {thousandBranches("[1]") + "," + numbered(5, `"k#":[1]`), fill(`{"a":1,"b":1,"c":1},{` + numbered(5, `"k#":1`) + `}`), false},
		"deep arrays":               {thousandBranches("[1]"), fill(`{"c":1},` + strings.Repeat("[", 900) + `{"a":1,"b":1}` + strings.Repeat("]", 900)), false},
	} {
		t.Run(name, func(t *testing.T) {
			p, event := eventPattern(t, `{"body":{`+tt.pattern+`}}`), sns.NewPayload(nil, `{"body":`+tt.body+`}`)
			if matched, decided := p.Match(event); matched || decided != tt.decided || event.Work() > 1<<22 {
				t.Errorf("matched %v, decided %v, after %d steps", matched, decided, event.Work())
			}
			if got := sns.MatchRecord([]*sns.EventPattern{p}, recordWithBody(tt.body)); got == tt.decided {
				t.Errorf("MatchRecord: got %v", got)
			}
		})
	}
}
