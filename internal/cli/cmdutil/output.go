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

// JSONFlag is embedded in every command whose answer has a form for machines.
type JSONFlag struct {
	JSON bool `name:"json" help:"Print the output as JSON."`
}

// WriteJSON writes v as one line.
func WriteJSON(w io.Writer, v any) error { return encodeJSON(w, v, "") }

// WriteIndented writes v as JSON that people edit.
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

// ShellQuote makes text one word of a command that is printed for a person to run.
func ShellQuote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// YesNo returns "yes" or "no".
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// WriteResult prints a result as JSON, or else the line.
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

// TimeText is a time of the cluster, to the millisecond.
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

// OneLine writes what is no printable character as Go would, so that a message
// can neither break a table nor command a terminal.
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
