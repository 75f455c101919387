package yamlfile

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// asJSON reads a file that must be valid and have no warnings.
func asJSON(t *testing.T, text string) string {
	t.Helper()
	document, problem := Read([]byte(text))
	if problem != nil || document.Warnings != nil {
		t.Errorf("%q: got %v, %+v", text, problem, document)
		return ""
	}
	var value any
	if err := document.Root.Decode(&value); err != nil {
		t.Fatal(err)
	}
	encoded, _ := json.Marshal(value)
	return strings.NewReplacer(`\u003e`, ">", `\u003c`, "<").Replace(string(encoded))
}

func TestEncodings(t *testing.T) {
	const want = `{"a":"büro/😀"}`
	for _, text := range []string{"a: büro/😀\r\n", "\t{\"a\"\r:\"b\\u00fcro\\/\\ud83d\\ude00\"}"} {
		for _, mark := range []string{"", byteOrderMark, byteOrderMark + byteOrderMark} {
			saved := []string{mark + text}
			for _, e := range wideEncodings {
				encoded, _ := e.NewEncoder().String(mark + text)
				saved = append(saved, encoded)
			}
			for _, file := range saved {
				if got := asJSON(t, file); got != want {
					t.Errorf("%q: got %s, want %s", file, got, want)
				}
			}
		}
	}
	if got := CheckEncoding([]byte("\ufffd\r\nb\xfcro")); got == nil || got.Line != 2 {
		t.Errorf("got %v, want line 2", got)
	}
}

func TestUnambiguousValuesNeedNoQuotes(t *testing.T) {
	for text, want := range map[string]string{
		"numeric: [>, 0, <=, 100]":                `{"numeric":[">",0,"<=",100]}`,
		"numeric: [<, 9, >=, 1]":                  `{"numeric":["<",9,">=",1]}`,
		"{id: $.detail.items[0].id, b: [$.a[*]]}": `{"b":["$.a[*]"],"id":"$.detail.items[0].id"}`,
		"{at: cron(0 9 ? * MON,FRI *), b: 1}":     `{"at":"cron(0 9 ? * MON,FRI *)","b":1}`,
		"{url: https://h/p?a=1, text: Ready?}":    `{"text":"Ready?","url":"https://h/p?a=1"}`,
		"a: [>, 1]\nb: '[>, 1]'\nc: |\n  $.a[0]?": `{"a":[">",1],"b":"[>, 1]","c":"$.a[0]?"}`,
	} {
		if got := asJSON(t, text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestWarningsNameTheLineAndCause(t *testing.T) {
	for value, want := range map[string]string{
		"{amount: 1,000}":         "the comma before column 17 ends a value",
		"{tëxt: Hello, world}":    "the comma before column 20 ends a value",
		"{price: 1,5, b: 2}":      "ends a value",
		"{e: FILL(m1, 0)}":        "ends a value",
		"{at: May 1, 10:30}":      "ends a value",
		"{kind:daily}":            "put a space after its colon",
		`{a: 1, kind:"daily"}`:    "put a space after its colon",
		"{kind=daily}":            "key without a value",
		"{name}":                  "key without a value",
		`{a: "b", "c"}`:           "key without a value",
		"[1,000]":                 "splits a number",
		"[5, 12,500.50]":          "splits a number",
		"“shop”":                  "curly quotes",
		"[‘shop’]":                "curly quotes",
		"shop\u00a0":              "no-break",
		"[a\n    b]":              "continues on the next line",
		"\n    - a\n      - b":    "continues on the next line",
		"shop // ours":            "start a comment with #",
		"Order #5":                "starts a comment",
		"\n    - >\n    - 100 #1": `for the operator, write ">"`,
	} {
		document, problem := Read([]byte("x:\r\n  y: " + value + "\r\n"))
		if problem != nil {
			t.Errorf("%q: %v", value, problem)
		} else if got := document.Warnings; len(got) != 1 || got[0].Line != 2+strings.Count(value[:1], "\n") || !strings.Contains(got[0].Message, want) {
			t.Errorf("%q: got %v, want %q", value, got, want)
		}
	}
}

func TestOrdinaryFilesHaveNoWarnings(t *testing.T) {
	for _, text := range []string{
		"queues: {orders, invoices}", "x: {y: {a: 1, b: , c: null, d: ~, e: {}}}", "x:\n  y: {a: 1,\n    b:\n  }",
		`x: {y: {a: "1,000", at: 10:30, "b":1, aws:SourceArn: arn:aws:sns}}`, "x: [1, 100, 200,404, 1,2]", "x: Hello, world # 5",
		"x: “a” is b", `x: "“a”"`, "x: >\n  text", "x: a#1", "x: //host/share",
		"x:\n- long\n  text\n- a - b",
	} {
		asJSON(t, text)
	}
}

func TestSyntaxErrorsNameTheLineAndCause(t *testing.T) {
	for line, want := range map[string]string{
		"b: [>100]":               `starts with > needs quotes, as in ">"`,
		"b: >= 100":               "starts with > needs quotes",
		`b: [>, "\uFDD0"]`:        "starts with > needs quotes",
		"b: *password":            "put quotes around a value that starts with *",
		"b: @team":                "starts with @ needs quotes",
		"b: {c: %d}":              "starts with % needs quotes",
		"b: Alert: disk full":     "a colon and a space",
		"b: {c: Alert: full}":     "put quotes around a value that contains",
		"b: {c: items[0]}":        "put quotes around a value that contains",
		"b: {c: ${NAME}}":         "put quotes around a value that contains",
		"b: [ALERT] disk full":    "put quotes around the whole value",
		`b: "a" or "b"`:           "put quotes around the whole value",
		"b: 'it's'":               "put quotes around the whole value",
		`b: "C:\Users"`:           "use single quotes",
		"b: {source:[shop]}":      "line 2 has no space after a colon",
		"b:1":                     "line 2 has no space after a colon",
		"b = 1":                   "line 2 has NAME=VALUE",
		`b: {"c": "d”}`:           "line 2 has curly quotes",
		"b: “Alert: full”":        "line 2 has curly quotes",
		"/* b */":                 "line 2 has a comment",
		"<<<<<<< HEAD":            "line 2 has a merge conflict marker",
		"b: &b [*b]":              "too large or too deeply nested",
		"b: [>, 1]]":              "check the indentation, quotes and brackets",
		"b: [>, \ufdd0]":          "starts with > needs quotes",
		"b: \"b\xfcro\"":          "save the file as UTF-8",
		"b: \"a quote is missing": "closing quote",
	} {
		_, problem := Read([]byte("a: 1\n" + line + "\nz: 1\n"))
		if problem == nil || problem.Line != 2 || !strings.Contains(problem.Message, want) {
			t.Errorf("%q: got %v, want line 2 and %q", line, problem, want)
		}
	}
}

func TestJSONKeepsLinesAndSpelling(t *testing.T) {
	document := FromJSON("\n{\"a\":\n [1.50, {\"b\" : \"\\/\"}],\n\"c\": null}")
	entries, _ := Entries(document.Root)
	list, _ := document.Source(entries[0].Value)
	if got, want := fmt.Sprintln(entries[0].Line, entries[0].Value.Line, entries[1].Line, IsNull(entries[1].Value), list),
		`2 3 4 true [1.50, {"b" : "\/"}]`+"\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{"", "\x00", "a: {b: 1,000, c:d}\u2028e: [>, $.a[0]] #1", `{"a":[1,{}]}`, "\xff\xfea\x00", "a: &a {<<: *a}", "{a"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if document, problem := Read(data); (document == nil) == (problem == nil) || problem != nil && problem.Line < 1 {
			t.Errorf("got %v and %v", document, problem)
		}
	})
}

func TestOnlyValuesOnSeveralLinesAreFolded(t *testing.T) {
	for text, want := range map[string]bool{
		"a: x y":                   false,
		"a: &anchor !!str x y":     false,
		"a: &anchor\n  x y":        false,
		"a: >- # comment\n  x y\n": false,
		"a: x\n  y":                true,
		"a: &anchor x\n  y # x y":  true,
		"a: >- # x y\n  x\n  y\n":  true,
		"a: >\n  x\n":              true,
	} {
		document, problem := Read([]byte(text))
		if problem != nil {
			t.Fatalf("%q: %v", text, problem)
		}
		if got := document.IsFolded(document.Root.Content[1]); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}
