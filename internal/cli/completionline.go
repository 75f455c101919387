package cli

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
)

// partialLine is a parsed command line that is still being typed, and that kong would reject as incomplete.
type partialLine struct {
	command *kong.Node        // deepest subcommand typed so far; nil if the command is unknown
	flags   map[string]string // flag values typed so far, by flag name
	value   *kong.Value       // the flag or argument whose value is at the cursor, if any
	prefix  string            // part of the current word before the cursor, without any leading --flag=
}

// readPartialLine parses text, which starts with the binary's name and ends at the cursor.
func readPartialLine(root *kong.Node, text string) partialLine {
	words := shellWords(text)
	if len(words) < 2 {
		return partialLine{}
	}
	line := partialLine{command: root, flags: map[string]string{}, prefix: words[len(words)-1]}
	arguments := 0
	for _, word := range words[1 : len(words)-1] {
		switch {
		case line.value != nil:
			line.flags[line.value.Name], line.value = word, nil
		case strings.HasPrefix(word, "-"):
			name, value, joined := strings.Cut(word, "=")
			if line.value = line.flagWithValue(name); line.value != nil && joined {
				line.flags[line.value.Name], line.value = value, nil
			}
		case line.command.Leaf():
			arguments++
		default:
			i := slices.IndexFunc(line.command.Children, func(child *kong.Node) bool { return child.Name == word })
			if i < 0 {
				return partialLine{}
			}
			line.command = line.command.Children[i]
		}
	}
	switch name, value, joined := strings.Cut(line.prefix, "="); {
	case line.value != nil:
	case !strings.HasPrefix(name, "-"):
		line.value = line.argument(arguments)
	case joined && line.flagWithValue(name) != nil:
		line.value, line.prefix = line.flagWithValue(name), value
	}
	return line
}

// flagWithValue looks up a flag by its typed form (--name or -n). It returns nil for unknown and boolean flags.
func (l partialLine) flagWithValue(typed string) *kong.Value {
	for _, flag := range slices.Concat(l.command.AllFlags(false)...) {
		if (typed == "--"+flag.Name || typed == "-"+string(flag.Short)) && !flag.IsBool() {
			return flag.Value
		}
	}
	return nil
}

// argument returns the positional argument at the given position, or nil if the command has too few.
func (l partialLine) argument(position int) *kong.Value {
	for i, argument := range l.command.Positional {
		if i == position || argument.IsCumulative() {
			return argument
		}
	}
	return nil
}

func (l partialLine) flagOr(name, otherwise string) string { return cmp.Or(l.flags[name], otherwise) }

func (l partialLine) wantsPath() bool {
	if l.value == nil {
		return false
	}
	flag := l.value.Flag
	return l.value.Tag.Type == cmdutil.PathType || flag != nil && (flag.PlaceHolder == "FILE" || flag.PlaceHolder == "DIR")
}

// shellWords splits text as a shell does, but expands nothing. The last word may be empty,
// or lack its closing quote.
func shellWords(text string) (words []string) {
	var (
		word           []rune
		quote          rune
		begun, escaped bool
	)
	for _, r := range strings.ReplaceAll(text, "\\\n", "") {
		switch {
		case escaped:
			word, escaped = append(word, r), false
		case r == '\\' && quote != '\'':
			escaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote = r
		case quote == 0 && unicode.IsSpace(r):
			if begun {
				words = append(words, string(word))
			}
			word, begun = nil, false
			continue
		default:
			word = append(word, r)
		}
		begun = true
	}
	return append(words, string(word))
}
