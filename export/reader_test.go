package export_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"holdfast.internal/export"
)

const sample = `{"type":"export","format":1,"region":"us-east-1","account":"000000000000"}
{"type":"queue","account":"000000000000","queue":"q.fifo","attributes":{"DelaySeconds":"5"}}
{"type":"message","account":"000000000000","queue":"q.fifo","state":"visible","group_id":"g","attributes":{"a":{"type":"Binary","base64":"AP8="}},"body":"é\n}"}
{"type":"end","queues":1,"messages":1}
`

func readAll(text string) (records []export.Record, err error) {
	r := export.NewReader(strings.NewReader(text))
	for {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			return records, nil
		}
		if err != nil {
			return records, err
		}
		records = append(records, record)
	}
}

func indented(text string) string {
	var b bytes.Buffer
	for line := range strings.Lines(text) {
		json.Indent(&b, []byte(line), "", "  ")
	}
	return b.String()
}

func TestReaderTakesWhatToolsSave(t *testing.T) {
	want, err := readAll(sample)
	if err != nil || len(want) != 4 || want[2].(*export.Message).Body != "é\n}" {
		t.Fatalf("got %v, %v", want, err)
	}
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(sample)
	for name, text := range map[string]string{
		"BOM":               "\ufeff" + sample,
		"CRLF":              strings.ReplaceAll(sample, "\n", "\r\n"),
		"blanks":            strings.ReplaceAll(sample, "\n", " \n\t\n "),
		"no final line end": strings.TrimSpace(sample),
		"jq without -c":     indented(sample),
		"UTF-16":            utf16,
	} {
		if got, err := readAll(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, %v, want the same records", name, got, err)
		}
	}
}

func TestReaderNoticesEveryCut(t *testing.T) {
	for _, text := range []string{sample, indented(sample)} {
		for size := range len(text) - 1 {
			if got, err := readAll(text[:size]); err == nil || len(got) > 0 && !errors.Is(err, export.ErrTruncated) {
				t.Errorf("%q: got %v, want ErrTruncated", text[:size], err)
			}
		}
	}
}

func TestReaderNamesLineAndCause(t *testing.T) {
	edit := func(from, to string) string { return strings.Replace(sample, from, to, 1) }
	_, headless, _ := strings.Cut(sample, "\n")
	for want, text := range map[string]string{
		"line 1: the export has format 2":       edit(`"format":1`, `"format":2,"more":1`),
		"line 1: the first line must be":        headless,
		"line 1: found a JSON array":            "[" + sample,
		"line 1: unexpected text after":         edit("\n", ",\n"),
		`line 1: "account" is "0"`:              edit("000000000000", "0"),
		"has a JSON number; expected a string":  edit(`"5"`, "5"),
		"line 2: the JSON object is not closed": edit(`"5"}}`, `"5"}`),
		`line 2: "type" is "queues"`:            edit(`"queue",`, `"queues",`),
		`line 3: unknown field "bdoy"`:          edit("body", "bdoy"),
		"line 3: the text is not UTF-8":         "\ufeff" + edit("é", "\xe9"),
		"line 3: illegal base64":                edit("AP8=", "?"),
		`line 3: "state" is "gone"`:             edit("visible", "gone"),
		"line 3: a message in a FIFO queue":     edit(`"g"`, "null"),
		"line 4: invalid JSON":                  edit("\n", "\n\n\n# mine\n"),
		"line 5: a second export":               sample + sample,
		`line 5: the line of type "end" must`:   sample + headless,
	} {
		if _, err := readAll(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
