package main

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
	want, problems := parseResources([]byte(ordersFile))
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
		"trailing spaces":  strings.ReplaceAll(ordersFile, "\n", " \t\n"),
		"no final newline": strings.TrimSpace(ordersFile),
		"empty document":   ordersFile + "---\n",
	} {
		if got, problems := parseResources([]byte(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got another result; errors: %q", name, problems)
		}
	}
}

func TestUnreadableResourcesFileNamesTheCause(t *testing.T) {
	tabs := strings.ReplaceAll(ordersFile, "  ", "\t")
	for _, tt := range [][2]string{
		{tabs, "line 2 has a tab"},
		{inUTF16(unicode.LittleEndian, unicode.UseBOM, tabs), "line 2 has a tab"},
		{inUTF16(unicode.LittleEndian, unicode.IgnoreBOM, ordersFile), "save the file as UTF-8"},
		{ordersFile + "# caf\xe9\n", "line 7: byte 0xe9"},
		{ordersFile + "---\nqueues: {}\n", "line 7: a second YAML document"},
		{"queues:\n  a: *missing\n", "line 2: unknown anchor"},
	} {
		if file, problems := parseResources([]byte(tt[0])); file != nil || !strings.Contains(problems[0], tt[1]) {
			t.Errorf("%q: got %q, want %q", tt[0], problems, tt[1])
		}
	}
}
