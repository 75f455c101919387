package cmdutil

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"
)

// JSONFlag is embedded in every command that has machine-readable output.
type JSONFlag struct {
	JSON bool `name:"json" help:"Print the output as JSON."`
}

// WriteJSON writes v as a single line of JSON.
func WriteJSON(w io.Writer, v any) error { return encodeJSON(w, v, "") }

// WriteIndented writes v as indented JSON, for output that people will edit.
func WriteIndented(w io.Writer, v any) error { return encodeJSON(w, v, "  ") }

func encodeJSON(w io.Writer, v any, indent string) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", indent)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// ShellQuote quotes text as a single shell word, for commands that are printed for the user to run.
func ShellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// YesNo returns "yes" or "no".
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// WriteResult prints result as JSON if --json is set, and line otherwise.
func (f JSONFlag) WriteResult(out *Console, result any, line string) error {
	if f.JSON {
		return WriteJSON(out.Stdout, result)
	}
	if _, err := fmt.Fprintln(out.Stdout, line); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// Flush writes out a table.
func Flush(table *tabwriter.Writer) error {
	if err := table.Flush(); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// TimeText formats a timestamp, given in Unix milliseconds, as UTC with millisecond precision.
func TimeText(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

// OrDash returns text, or a dash if it is empty.
func OrDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

// OneLine replaces unprintable characters with Go escape sequences, so that message contents can neither break a table
// nor send control sequences to the terminal.
func OneLine(text string) string {
	if strings.IndexFunc(text, IsUnprintable) < 0 {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if IsUnprintable(r) {
			quoted := strconv.QuoteRune(r)
			b.WriteString(quoted[1 : len(quoted)-1])
			continue
		}
		b.WriteRune(r)
	}
	return b.String()
}

// IsUnprintable reports whether r is not a printable character.
func IsUnprintable(r rune) bool { return !unicode.IsPrint(r) }
