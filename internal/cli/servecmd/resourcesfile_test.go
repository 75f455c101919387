package servecmd

import (
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func inUTF16(order unicode.Endianness, bom unicode.BOMPolicy, text string) string {
	encoded, _ := unicode.UTF16(order, bom).NewEncoder().String(text)
	return encoded
}

func TestResourcesFileAsEditorsSaveIt(t *testing.T) {
	const ordersFile = ordersFile + `scheduleGroups:
  default:
    schedules:
      report:
        ScheduleExpression: cron(0 9 ? * 6#3 *)
        target: {queue: orders, Input: {kind: report}}
`
	want, problems := ParseResources([]byte(ordersFile))
	if problems != nil {
		t.Fatal(problems)
	}
	crlf := strings.ReplaceAll(ordersFile, "\n", "\r\n")
	for name, text := range map[string]string{
		"BOM":              "\ufeff" + ordersFile,
		"CRLF":             crlf,
		"CR":               strings.ReplaceAll(ordersFile, "\n", "\r"),
		"UTF-16LE":         inUTF16(unicode.LittleEndian, unicode.UseBOM, crlf),
		"UTF-16BE":         inUTF16(unicode.BigEndian, unicode.UseBOM, ordersFile),
		"UTF-16, no BOM":   inUTF16(unicode.LittleEndian, unicode.IgnoreBOM, crlf),
		"trailing spaces":  strings.ReplaceAll(ordersFile, "\n", " \t\n"),
		"no final newline": strings.TrimSpace(ordersFile),
		"empty document":   ordersFile + "---\n",
	} {
		if got, problems := ParseResources([]byte(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got another result; errors: %q", name, problems)
		}
	}
}

func TestSyntaxErrorNamesTheLineOfTheMistake(t *testing.T) {
	const start, end = "queues:\n  a:\n    DelaySeconds: 1\n", "\n\n  # more\n  y:\n    KmsMasterKeyId: \"k\"\n  z: {}\n"
	for _, tt := range [][2]string{
		{start + "   VisibilityTimeout: 1" + end, "line 4: did not find expected key; check the indentation"},
		{start + "     VisibilityTimeout: 1" + end, "line 4: "},
		{start + "\tVisibilityTimeout: 1" + end, "line 4: "},
		{start + "    VisibilityTimeout" + end, "line 4: "},
		{start + "  - b" + end, "line 4: "},
		{start + "  b: {DelaySeconds: 1" + end, "line 4: "},
		{start + "  b: [1" + end, "line 4: "},
		{start + "  b: {}}" + end, "line 4: "},
		{start + "  b: 'open" + end, "line 4: "},
		{start + "  b: \"open" + end, "line 4: "},
		{start + "  b: {", "line 4: "},
		{"# *b\n" + start + "  b: *b" + end, "line 5: "},
		{"queues: {a: {}" + end, "line 1: "},
		{"{\n\"queues\": {\n\"a\": {},\n\"b\": {}\n\"c\": {},\n\"d\": {}\n}\n}\n", "line 4: "},
	} {
		crlf := strings.ReplaceAll(tt[0], "\n", "\r\n")
		for _, text := range []string{tt[0], "\ufeff" + crlf, inUTF16(unicode.LittleEndian, unicode.UseBOM, crlf)} {
			if _, problems := ParseResources([]byte(text)); len(problems) != 1 || !strings.HasPrefix(problems[0], tt[1]) {
				t.Errorf("resources file %q: got %q, want %q", text, problems, tt[1])
			}
			if err := new(ConfigFile).parse([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), tt[1]) {
				t.Errorf("config file %q: got %v, want %q", text, err, tt[1])
			}
		}
	}
}

func TestUnreadableResourcesFileNamesTheCause(t *testing.T) {
	tabs := strings.ReplaceAll(ordersFile, "  ", "\t")
	for _, tt := range [][2]string{
		{tabs, "line 2 has a tab"},
		{inUTF16(unicode.LittleEndian, unicode.UseBOM, tabs), "line 2 has a tab"},
		{inUTF16(unicode.LittleEndian, unicode.UseBOM, ordersFile) + "\n", "save the file as UTF-8"},
		{ordersFile + "# caf\xe9\n", "line 7: byte 0xe9 is not printable UTF-8; if the file is in Windows-1252"},
		{ordersFile + "---\nqueues: {}\n", "line 7: a second YAML document"},
		{"queues:\n  a: *missing\n", "line 2: unknown anchor"},
		{"queues:\n  a:\n    Policy:\n      Principal: *\n", `line 4: a value that starts with * needs quotes, as in "*"`},
		{"queues:\n  a:\n    Policy: {Action: [*]}\n", "line 3: a value that starts with * needs quotes"},
	} {
		if file, problems := ParseResources([]byte(tt[0])); file != nil || !strings.Contains(problems[0], tt[1]) {
			t.Errorf("%q: got %q, want %q", tt[0], problems, tt[1])
		}
	}
}

const ordersFile = `queues:
  orders: {VisibilityTimeout: 60, deadLetter: {queue: orders-dlq, maxReceiveCount: 5}}
  orders-dlq: {}
topics:
  events:
    subscriptions: [{queue: orders, RawMessageDelivery: true}]
`
