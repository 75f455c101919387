// Package table keeps the tables in docs/ in sync with the code. A page marks such a table with the line <!-- table:
// NAME --> above it. The table's test must be named TestDocs… so that `make docs` finds it.
package table

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// rewrite is read before any TestMain can clear the environment.
var rewrite = os.Getenv("HOLDFAST_REWRITE") != ""

// Check compares the named table in a page with rows, whose first element is the header. If HOLDFAST_REWRITE is set,
// Check writes the rows into the page instead.
func Check(t testing.TB, file, name string, rows [][]string) {
	t.Helper()
	before, got, after := find(t, file, name)
	want := format(rows)
	if got == want {
		return
	}
	if !rewrite {
		t.Errorf("%s: table %q is out of date: run make docs\n%s%s", file, name, only("-", got, want), only("+", want, got))
		return
	}
	if err := os.WriteFile(file, []byte(before+want+after), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Column returns one column of the named table as written in the page, keyed by the first cell of each row. Tests use
// it to pass [Check] the descriptions that exist only in the page.
func Column(t testing.TB, file, name string, column int) map[string]string {
	t.Helper()
	_, text, _ := find(t, file, name)
	_, body, _ := strings.Cut(text, "---|\n")
	byKey := map[string]string{}
	for line := range strings.Lines(body) {
		cells := strings.Split(strings.TrimPrefix(line, "|"), " |")
		if column >= len(cells) {
			t.Fatalf("%s: too few cells in %s", file, line)
		}
		byKey[strings.TrimSpace(cells[0])] = strings.ReplaceAll(strings.TrimSpace(cells[column]), `\|`, "|")
	}
	return byKey
}

// find splits a page into the named table and the text before and after it.
func find(t testing.TB, file, name string) (before, table, after string) {
	t.Helper()
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	marker := "<!-- table: " + name + " -->"
	at := regexp.MustCompile(regexp.QuoteMeta(marker) + `\n((?:\|.*\n)*)`).FindSubmatchIndex(page)
	if at == nil {
		t.Fatalf("%s: no line %s", file, marker)
	}
	return string(page[:at[2]]), string(page[at[2]:at[3]]), string(page[at[3]:])
}

// Code formats text as Markdown inline code, unless it is empty.
func Code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func format(rows [][]string) string {
	var text strings.Builder
	for i, row := range rows {
		for _, cell := range row {
			text.WriteString(strings.TrimSpace("| "+strings.ReplaceAll(cell, "|", `\|`)) + " ")
		}
		text.WriteString("|\n")
		if i == 0 {
			text.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	return text.String()
}

// only returns the lines that are in one but not in other, each prefixed with sign.
func only(sign, one, other string) string {
	var lines strings.Builder
	for line := range strings.Lines(one) {
		if !strings.Contains(other, line) {
			lines.WriteString(sign + line)
		}
	}
	return lines.String()
}
