package eventrule_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

var rule = eventrule.Rule{ARN: "arn:aws:events:us-east-1:000000000000:rule/r", Name: "r"}

func newEvent(detail string) *eventrule.Event {
	e := eventformat.Event{ID: "id", DetailType: "placed", Source: "shop", Account: "1", Region: "x", Resources: []string{"res"}, Detail: detail}
	return eventrule.NewEvent(string(e.Append(nil)))
}

func constant(text string) eventrule.InputConfig {
	return eventrule.InputConfig{Kind: eventrule.Constant, Text: text}
}

func path(text string) eventrule.InputConfig {
	return eventrule.InputConfig{Kind: eventrule.Path, Text: text}
}

// template returns an input template in which each name is bound to the path $.detail.NAME.
func template(text string, names ...string) eventrule.InputConfig {
	c := eventrule.InputConfig{Kind: eventrule.Template, Text: text}
	for _, name := range names {
		c.Paths = append(c.Paths, eventrule.NamedPath{Name: name, Path: "$.detail." + name})
	}
	return c
}

func compile(t *testing.T, c eventrule.InputConfig) *eventrule.Input {
	t.Helper()
	in, err := eventrule.Compile(c)
	if err != nil {
		t.Fatalf("%.100s: %v", c.Text, err)
	}
	return in
}

// numbered returns n copies of a text, in which # stands for the number of the copy.
func numbered(n int, text string) []string {
	copies := make([]string, n)
	for i := range copies {
		copies[i] = strings.ReplaceAll(text, "#", fmt.Sprint(i))
	}
	return copies
}

func TestInput(t *testing.T) {
	e := newEvent(`{"s":"a \"b\"\n<n> \\","n":12345678901234567890.10,"null":null,"o":{"z":"x \"y","a":[true]},"list":[1,[2,{"k":3}]],
		"twice":{"a":1},"twice":{"b":2},"":4,"\u0065scaped key":5}`)
	for _, tt := range []struct {
		config eventrule.InputConfig
		want   string
	}{
		{eventrule.InputConfig{}, e.JSON()},
		{constant(` {"a": "<s>"} `), ` {"a": "<s>"} `},
		{constant("\"\uffff\""), `"\uffff"`},
		{path("$"), e.JSON()},
		{path("$.detail-type"), `"placed"`},
		{path("$.detail.o"), `{"z":"x \"y","a":[true]}`},
		{path("$.detail.list[1][1].k"), `3`},
		{path("$.detail.escaped key"), `5`},
		{path("$.detail.twice.b"), `2`},
		{path("$.detail.twice.a"), `null`},
		{path("$.detail.list[2]"), `null`},
		{path("$.detail.list.0"), `null`},
		{path("$.detail[0]"), `null`},
		{path("$.detail.s.s"), `null`},
		{
			template(`{"v": [<s>, <n>, <null>, <o>, <missing>]}`, "s", "n", "null", "o", "missing"),
			`{"v": ["a \"b\"\n<n> \\", 12345678901234567890.10, null, {"z":"x \"y","a":[true]}, ""]}`,
		},
		{
			template(`{"v": "\"<s>\" <n> <null> (<missing>)"}`, "s", "n", "null", "missing"),
			`{"v": "\"a \"b\"\n<n> \\\" 12345678901234567890.10 null ()"}`,
		},
		{template(`"{[ <o> and <s>"`, "o", "s"), `"{[ {z:x \"y,a:[true]} and a \"b\"\n<n> \\"`},
		{template("\"first <n>\"\n\"second <o>\"\n", "n", "o"), "\"first 12345678901234567890.10\"\n\"second {z:x \\\"y,a:[true]}\"\n"},
		{template(`<o>`, "o"), `{"z":"x \"y","a":[true]}`},
		{template(`"1 < 2 <> </b> <http://x|y> <<null>>"`, "null"), `"1 < 2 <> </b> <http://x|y> <null>"`},
		{
			template(`[<aws.events.rule-arn>, "<aws.events.rule-name>", <aws.events.event.ingestion-time>]`),
			`["` + rule.ARN + `", "r", "1970-01-01T00:00:01.500Z"]`,
		},
		{template(`[<aws.events.event.json>]`), "[" + e.JSON() + "]"},
		{
			template(`<aws.events.event>`),
			`{"id":"id","account":"1","detailType":"placed","time":"1970-01-01T00:00:00Z","source":"shop","region":"x","resources":["res"],"version":"0"}`,
		},
	} {
		if got, _, failure := compile(t, tt.config).Apply(e, rule, 1500); got != tt.want || failure != nil {
			t.Errorf("%s:\ngot  %s, %v\nwant %s", tt.config.Text, got, failure, tt.want)
		}
		w := fields.Walk{}
		eventrule.WalkInputConfig(&w, tt.config)
		r := fields.Walk{Data: w.Data, Reading: true}
		if got := eventrule.WalkInputConfig(&r, eventrule.InputConfig{}); r.End() != nil || !reflect.DeepEqual(got, tt.config) {
			t.Errorf("%s: decoded as %v, %v", tt.config.Text, got, r.End())
		}
	}
}

func TestInputsThatChangeInStateVersion6(t *testing.T) {
	e := eventrule.NewEvent(`{"time":"2026-01-02T03:04:05Z","detail":{"null":null}}`)
	summary := func(time string) string {
		return `{"id":null,"account":null,"detailType":null,"time":` + time + `,"source":null,"region":null,"resources":null,"version":null}`
	}
	for _, tt := range []struct {
		config eventrule.InputConfig
		want   map[uint32]string
	}{
		{path("$.detail.missing"), map[uint32]string{5: `null`, 6: `{}`}},
		{path("$.detail.null"), map[uint32]string{5: `null`, 6: `null`}},
		{template(`<aws.events.event>`), map[uint32]string{5: summary(`"2026-01-02T03:04:05Z"`), 6: summary(`1767323045000`)}},
		{template(`"one<br>two"`), map[uint32]string{6: `"one<br>two"`}},
		{template(`{"html":"<b><aws.events.rule-name></b>"}`), map[uint32]string{6: `{"html":"<b>r</b>"}`}},
	} {
		in := compile(t, tt.config)
		if _, old := tt.want[5]; old != (in.Since() == 0) {
			t.Errorf("%s: needs state version %d", tt.config.Text, in.Since())
		}
		for version, want := range tt.want {
			e.StateVersion = version
			if got, _, failure := in.Apply(e, rule, 0); got != want || failure != nil {
				t.Errorf("%s in version %d: got %s, %v; want %s", tt.config.Text, version, got, failure, want)
			}
		}
	}
}

func TestObjectInAStringOfAJSONTemplateIsInvalidJSON(t *testing.T) {
	in := compile(t, template(`{"v": "<v>"}`, "v"))
	for value, want := range map[string]*eventrule.Failure{`{"a":1}`: eventrule.ErrInvalidJSON, `["a"]`: eventrule.ErrInvalidJSON, `[1,{}]`: nil} {
		if _, _, got := in.Apply(newEvent(`{"v":`+value+`}`), rule, 0); got != want {
			t.Errorf("%s: got %v, want %v", value, got, want)
		}
	}
}

func TestInvalidInputIsRejected(t *testing.T) {
	const badPath = "InputPath for target t is invalid."
	text := func(characters int) string { return `"` + strings.Repeat("é", characters-2) + `"` }
	for _, tt := range []struct {
		config eventrule.InputConfig
		want   string
	}{
		{constant(text(8192)), ""},
		{constant(text(8193)), "Input for target t must be at most 8192 Unicode characters."},
		{constant(""), `JSON syntax error in input for target t: [Source: (String)""; line: 1, column: 1]`},
		{constant("{}\n{]"), "JSON syntax error in input for target t: [Source: (String)\"{}\n{]\"; line: 2, column: 2]"},
		{path("$." + strings.Repeat("a", 254)), ""},
		{path("$." + strings.Repeat("a", 255)), "InputPath for target t must be at most 256 characters."},
		{path("$.a[*].b"), badPath + " Wildcards are not supported by Holdfast. Use $ followed by .name and [n]."},
		{path(""), badPath},
		{path("detail"), badPath},
		{path("$detail"), badPath},
		{path("$."), badPath},
		{path("$..a"), badPath},
		{path("$['a']"), badPath},
		{path("$.a[-1]"), badPath},
		{path("$.a[1"), badPath},
		{path("$.a[4294967296]"), badPath},
		{path("$.a.length()"), badPath},
		{template(text(8193)), "InputTemplate for target t must be at most 8192 Unicode characters."},
		{template(`1`, numbered(100, "v#")...), ""},
		{template(`1`, numbered(101, "v#")...), "InputPathsMap for target t must have at most 100 entries."},
		{template(`1`, "aws.events.event"), "InputPathsMap for target t must have keys of 1 to 256 letters, digits, hyphens and underscores."},
		{eventrule.InputConfig{Kind: eventrule.Template, Text: "1", Paths: []eventrule.NamedPath{{Name: "unused", Path: "x"}}}, badPath},
		{template(`"<a> <b>"`, "a"), "InputTemplate for target t contains invalid placeholder b."},
		{template(`<aws.events.other>`), "InputTemplate for target t contains invalid placeholder aws.events.other."},
		{template(`{<a>: 1}`, "a"), `Invalid InputTemplate for target t : [Source: (String)"{null: 1}"; line: 1, column: 2].`},
		{template(`1<a>`, "a"), `Invalid InputTemplate for target t : [Source: (String)"1null"; line: 1, column: 2].`},
		{template(`"\<a>"`, "a"), `Invalid InputTemplate for target t : [Source: (String)""\<a>""; line: 1, column: 3].`},
	} {
		got := ""
		_, err := eventrule.Compile(tt.config)
		if e, ok := errors.AsType[*eventrule.InputError](err); ok {
			got = e.Message("t")
		}
		if got != tt.want {
			t.Errorf("%.60s: got %q, want %q", tt.config.Text, got, tt.want)
		}
	}
}

func TestInputIsMeasuredBeforeItIsBuilt(t *testing.T) {
	const limit = 1 << 20
	e := newEvent(`{"s":"` + strings.Repeat("x", limit-100) + `"}`)
	body, steps, failure := compile(t, template(`"<s>`+strings.Repeat("y", 98)+`"`, "s")).Apply(e, rule, 0)
	if len(body) != limit || steps != 1024 || failure != nil {
		t.Errorf("at the limit: got %d bytes, %d steps, %v", len(body), steps, failure)
	}
	for _, c := range []eventrule.InputConfig{
		template(`"<s>`+strings.Repeat("y", 99)+`"`, "s"),
		template(`"`+strings.Repeat("<s>", 2700)+`"`, "s"),
		template(`[` + strings.Repeat("<aws.events.event.json>,", 100) + `1]`),
		path("$"),
	} {
		in := compile(t, c)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _, failure := in.Apply(e, rule, 0)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; failure != eventrule.ErrInputTooLarge || allocated > limit/10 {
			t.Errorf("%.40s: got %v after allocating %d bytes", c.Text, failure, allocated)
		}
	}
}

// A template that compiles yields JSON that a queue accepts, whatever the event holds.
func FuzzTemplate(f *testing.F) {
	for _, text := range []string{`<v>`, `"<v>"`, `{"k":"\\<v>\""}`, `["]",<v>] "<v>"`, "\"\ufffe<v>\""} {
		for _, value := range []string{`"\"\\"`, `{"\"":["\\", " "]}`, `[ 1 ]`, "\"\uffff\""} {
			f.Add(text, value)
		}
	}
	f.Fuzz(func(t *testing.T, text, value string) {
		in, err := eventrule.Compile(template(text, "v"))
		detail := `{"v":` + value + `}`
		if err != nil || !eventformat.ValidDetail(detail) {
			return
		}
		body, _, failure := in.Apply(newEvent(detail), rule, 0)
		for d := json.NewDecoder(strings.NewReader(body)); err == nil; {
			err = d.Decode(new(json.RawMessage))
		}
		if failure == nil && (body == "" || !errors.Is(err, io.EOF) || !sqs.ValidText([]byte(body))) {
			t.Errorf("got %q: %v", body, err)
		}
	})
}
