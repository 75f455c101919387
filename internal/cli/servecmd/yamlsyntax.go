package servecmd

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding"
	textunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// slips lists common mistakes in pasted YAML. The YAML library reports only their indirect effects.
var slips = []struct {
	form *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`(?m)^[\w" -]*:?\x{a0}`), "a no-break space instead of a regular space"},
	{regexp.MustCompile(`(?m)^ *\t[ \t]*[\w-]`), "a tab in its indentation, where YAML allows only spaces"},
	{regexp.MustCompile(`(?m)^[ \t]*//`), "a comment that starts with // instead of #"},
	{regexp.MustCompile(`(?m)^[\w-]+: +\[[[:xdigit:]:]+\]:`), "an IPv6 address, which needs quotes"},
	{regexp.MustCompile(`(?m)^[^#\n]*\{.*ScheduleExpression: +cron\(`), "a cron expression inside braces, where it needs quotes"},
	{regexp.MustCompile("(?m)^```"), "a Markdown code fence"},
}

var yamlErrorForm = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)

// syntaxError rewrites a YAML library error to give the line of the mistake and its likely causes.
func syntaxError(data []byte, err error) error {
	if decoded, _, err := transform.Bytes(textunicode.BOMOverride(encoding.Nop.NewDecoder()), data); err == nil {
		data = decoded
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	lineAt := func(offset int) int { return 1 + strings.Count(text[:offset], "\n") }
	whole := parseFailure(text)
	if offset := strings.IndexFunc(text, isUnreadable); offset >= 0 && whole.context == 0 {
		return fmt.Errorf("line %d: byte %#02x is not printable UTF-8; if the file is in Windows-1252 or another encoding, save the file as UTF-8",
			lineAt(offset), text[offset])
	}
	if whole.problem == "" { // the text parses after the conversion above, so the encoding was at fault
		return fmt.Errorf("%w; save the file as UTF-8", err)
	}
	reasons := []string{locateFailure(strings.SplitAfter(text, "\n"), whole)}
	for _, slip := range slips {
		if at := slip.form.FindStringIndex(text); at != nil {
			reasons = append(reasons, fmt.Sprintf("line %d has %s", lineAt(at[0]), slip.what))
		}
	}
	return errors.New(strings.Join(reasons, "; "))
}

// yamlFailure is a parsed error of the YAML library. Its context is the reported line number: roughly where the
// enclosing mapping, list or value starts, not the line of the mistake. It is 0 for an unreadable character or unknown
// anchor.
type yamlFailure struct {
	context int
	problem string
}

// parseFailure returns the YAML library's error for text, or the zero value if text is valid.
func parseFailure(text string) yamlFailure {
	// Prepend an empty line, because the library reports positions differently for a construct that starts on line 1.
	for decoder := yaml.NewDecoder(strings.NewReader("\n" + text)); ; {
		switch err := decoder.Decode(new(yaml.Node)); {
		case errors.Is(err, io.EOF):
			return yamlFailure{}
		case err != nil:
			parts := yamlErrorForm.FindStringSubmatch(err.Error())
			context, _ := strconv.Atoi(parts[1]) // 0 if the error has no line number
			return yamlFailure{context, parts[2]}
		}
	}
}

// locateFailure returns an error message with the line of the mistake, which the library does not expose. That line
// ends the shortest prefix of the file that fails in the same way as the whole file.
func locateFailure(lines []string, whole yamlFailure) string {
	failureOf := func(count int) yamlFailure { return parseFailure(strings.Join(lines[:count], "")) }
	line := 1 + sort.Search(len(lines)-1, func(i int) bool { return failureOf(i+1) == whole })
	if before := failureOf(line - 1); before != whole && before.problem == "found unexpected end of stream" {
		// An unterminated string was closed by a later quote. before.context locates the opening quote.
		return fmt.Sprintf("line %d: the quoted value that starts here runs into line %d: %s", before.context-1, line, whole.problem)
	}
	problem := whole.problem
	switch {
	case problem == "did not find expected alphabetic or numeric character" && strings.Contains(lines[line-1], "*"):
		problem = `a value that starts with * needs quotes, as in "*"`
	case problem == "did not find expected key", problem == "did not find expected '-' indicator":
		problem += "; check the indentation, quotes and brackets"
	}
	return fmt.Sprintf("line %d: %s", line, problem)
}

func isUnreadable(r rune) bool {
	return r == utf8.RuneError || unicode.IsControl(r) && r != '\n' && r != '\t'
}
