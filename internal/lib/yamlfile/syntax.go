package yamlfile

import (
	"fmt"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// slips lists common mistakes in pasted YAML. The YAML library reports only their indirect effects, often on another line.
var slips = []struct {
	form *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`(?m)^[\w" -]*:?\x{a0}`), "a no-break space instead of a regular space"},
	{regexp.MustCompile(`(?m)^ *\t[ \t]*[\w-]`), "a tab in its indentation, where YAML allows only spaces"},
	{regexp.MustCompile(`(?m)(^[ \t]*|[,{\["][ \t]+)//`), "a comment that starts with // instead of #"},
	{regexp.MustCompile(`(?m)(^[ \t]*|[,{\["][ \t]+)/\*`), "a comment that starts with /* instead of #"},
	{regexp.MustCompile(`(?m)^([^#"'\n]|"[^"\n]*")*([“‘„]|"[^"\n]*”[^"\n]*$)`), `curly quotes instead of straight quotes (")`},
	{regexp.MustCompile(`(?m)^[ -]*[A-Za-z][\w-]*:[^\s:]+$|^[^#"'\n]*\w:[\[{]`), "no space after a colon"},
	{regexp.MustCompile(`(?m)^ *[\w-]+ *=`), "NAME=VALUE instead of NAME: VALUE"},
	{regexp.MustCompile(`(?m)^[\w-]+: +\[[[:xdigit:]:]+\]:`), "an IPv6 address, which needs quotes"},
	{regexp.MustCompile("(?m)^```"), "a Markdown code fence"},
	{regexp.MustCompile(`(?m)^<{7} `), "a merge conflict marker"},
}

// causes explains the YAML library's errors. The first row applies whose problem is part of the error and whose form
// matches the line of the mistake. $1 is the form's group.
var causes = []struct {
	problem string
	form    *regexp.Regexp
	message string
}{
	{"alphabetic or numeric character", regexp.MustCompile(`\*`), `a value that starts with * needs quotes, as in "*"`},
	{"unknown anchor", regexp.MustCompile(`\*`), `unknown anchor; define it earlier, or put quotes around a value that starts with *`}, // the name may be a secret
	{"cannot start any token", regexp.MustCompile(`(?:^|[:,\[{-]) *([>|@%])`), `a value that starts with $1 needs quotes, as in "$1"`},
	{"expected comment or line break", regexp.MustCompile(`[:-] +([>|])`), `a value that starts with $1 needs quotes, as in "$1"`},
	{"escape", regexp.MustCompile(`\\`), `a backslash inside double quotes starts an escape; use single quotes, or write \\`},
	{"hexdecimal", regexp.MustCompile(`\\`), `a backslash inside double quotes starts an escape; use single quotes, or write \\`},
	{
		"mapping values are not allowed", regexp.MustCompile(`: .*:(\s|$)`),
		`mapping values are not allowed here; a value that contains a colon and a space, or ends with a colon, needs quotes`,
	},
	{
		"did not find expected", regexp.MustCompile(`^[\w -]*[:-] +(?:"[^"]*"|'[^']*'|\[[^\[\]]*\]|\{[^{}]*\}) *[\pL\d<]`),
		"text follows the closing quote or bracket; put quotes around the whole value, of a kind that it does not contain",
	},
}

// advice is added to an error of the YAML library that no cause or slip explains.
var advice = map[string]string{
	"did not find expected key":                      "check the indentation, quotes and brackets",
	"did not find expected '-' indicator":            "check the indentation, quotes and brackets",
	"mapping values are not allowed in this context": "check the indentation, and the colon of the line before",
	"could not find expected ':'":                    "write NAME: VALUE, with a space after the colon",
	"found unexpected end of stream":                 "a closing quote is missing",
	"did not find expected node content":             "check for an extra comma or a missing closing bracket",
	"did not find expected ',' or '}'":               flowAdvice,
	"did not find expected ',' or ']'":               flowAdvice,
}

const flowAdvice = `check for a missing comma or closing bracket, and put quotes around a value that contains [ ] { } ? or ": "`

var yamlErrorForm = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.*)`)

// syntaxError rewrites a YAML library error to give the line of the mistake and its likely causes.
func syntaxError(text string, err error) *Problem {
	whole := parseFailure(text)
	if offset := strings.IndexFunc(text, isUnreadable); offset >= 0 && whole.context == 0 {
		return unreadableAt(text, offset)
	}
	if whole.problem == "" {
		return &Problem{1, err.Error()}
	}
	problem, found := locateFailure(strings.SplitAfter(text, "\n"), whole), ""
	for _, slip := range slips {
		if at := slip.form.FindStringIndex(text); at != nil {
			found += fmt.Sprintf("; line %d has %s", lineAt(text, at[0]), slip.what)
		}
	}
	if general, ok := advice[problem.Message]; ok && found == "" {
		found = "; " + general
	}
	problem.Message += found
	return problem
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
	_, err := decode("\n" + text)
	if err == nil {
		return yamlFailure{}
	}
	parts := yamlErrorForm.FindStringSubmatch(err.Error())
	context, _ := strconv.Atoi(parts[1]) // 0 if the error has no line number
	return yamlFailure{context, parts[2]}
}

// locateFailure finds the line of the mistake, which the library does not expose. That line ends the shortest prefix of
// the file that fails in the same way as the whole file.
func locateFailure(lines []string, whole yamlFailure) *Problem {
	failureOf := func(count int) yamlFailure { return parseFailure(strings.Join(lines[:count], "")) }
	line := 1 + sort.Search(len(lines)-1, func(i int) bool { return failureOf(i+1) == whole })
	if before := failureOf(line - 1); before != whole && before.problem == "found unexpected end of stream" {
		// An unterminated string was closed by a later quote. before.context locates the opening quote.
		return &Problem{before.context - 1, fmt.Sprintf("the quoted value that starts here runs into line %d: %s", line, whole.problem)}
	}
	for _, c := range causes {
		if match := c.form.FindStringSubmatchIndex(lines[line-1]); match != nil && strings.Contains(whole.problem, c.problem) {
			return &Problem{line, string(c.form.ExpandString(nil, c.message, lines[line-1], match))}
		}
	}
	return &Problem{line, whole.problem}
}

func isUnreadable(r rune) bool {
	return r == utf8.RuneError || unicode.IsControl(r) && r != '\n' && r != '\t'
}
