package eventrule

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/pure/jsonscan"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/pure/fields"
)

// EventBridge's limits. Lengths are in characters.
const (
	maxTextLength = 8192 // applies to Input and InputTemplate
	maxPathLength = 256
	maxNameLength = 256
	maxPaths      = 100
)

// InputKind specifies how a target's input is derived from the event.
type InputKind byte

// The kinds of input.
const (
	WholeEvent InputKind = iota
	Constant             // the target's Input: a fixed JSON text
	Path                 // the target's InputPath: one part of the event
	Template             // the target's InputTransformer
)

// InputConfig is a target's Input, InputPath or InputTransformer, as the client supplied it.
type InputConfig struct {
	Kind  InputKind
	Text  string      // the Input, the InputPath or the InputTemplate
	Paths []NamedPath // the InputPathsMap, sorted by name
}

// NamedPath is an entry of an InputPathsMap.
type NamedPath struct{ Name, Path string }

// WalkInputConfig encodes or decodes an InputConfig.
func WalkInputConfig(f *fields.Walk, c InputConfig) InputConfig {
	if c.Kind = fields.UpTo(f, c.Kind, Template); c.Kind != WholeEvent {
		c.Text = f.Text(c.Text)
	}
	if c.Kind == Template {
		c.Paths = fields.List(f, c.Paths, maxPaths, func(f *fields.Walk, p NamedPath) NamedPath {
			return NamedPath{Name: f.Text(p.Name), Path: f.Text(p.Path)}
		})
	}
	return c
}

// InputError describes why an InputConfig is invalid.
type InputError struct{ subject, problem string }

func invalid(subject, format string, args ...any) *InputError {
	return &InputError{subject, fmt.Sprintf(format, args...)}
}

// Message returns the ValidationException message for the target with the given ID.
func (e *InputError) Message(targetID string) string {
	return e.subject + " for target " + targetID + e.problem
}

func (e *InputError) Error() string { return e.subject + e.problem }

// Compile validates and compiles c. It returns a nil Input for WholeEvent. Any error is an *InputError.
func Compile(c InputConfig) (*Input, error) {
	in := &Input{kind: c.Kind, text: c.Text}
	var err *InputError
	switch c.Kind {
	case Constant:
		err = in.compileConstant()
	case Path:
		in.paths = []string{c.Text}
		in.work, err = checkPath(c.Text)
	case Template:
		err = in.compileTemplate(c.Paths)
	default:
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	in.size = in.estimateSize(c)
	return in, nil
}

// estimateSize estimates the Input's memory from 64-bit sizes, doubled for slices to allow for spare capacity.
func (in *Input) estimateSize(c InputConfig) int {
	const inputBytes, pathBytes, variableBytes, placeholderBytes = 128, 2 * 32, 2 * 16, 2 * 12
	size := inputBytes + len(c.Text) + variableBytes*len(in.variables) + placeholderBytes*len(in.placeholders)
	if in.text != c.Text {
		size += len(in.text)
	}
	for _, p := range c.Paths {
		size += pathBytes + len(p.Name) + len(p.Path)
	}
	return size
}

func (in *Input) compileConstant() *InputError {
	if err := in.checkText("Input"); err != nil {
		return err
	}
	if where := findSyntaxError(in.text); where != "" {
		return invalid("JSON syntax error in input", ": %s", where)
	}
	return nil
}

// checkText validates the length and encoding of in.text, and escapes the characters that SQS does not allow.
func (in *Input) checkText(subject string) *InputError {
	if utf8.RuneCountInString(in.text) > maxTextLength || !utf8.ValidString(in.text) {
		return invalid(subject, " must be at most %d Unicode characters.", maxTextLength)
	}
	in.text = eventformat.EscapeNoncharacters(in.text)
	return nil
}

func checkPath(path string) (segments int, err *InputError) {
	segments, ok := countSegments(path)
	switch {
	case utf8.RuneCountInString(path) > maxPathLength:
		return 0, invalid("InputPath", " must be at most %d characters.", maxPathLength)
	case !ok && strings.Contains(path, "*"):
		return 0, invalid("InputPath", " is invalid. Wildcards are not supported by Holdfast. Use $ followed by .name and [n].")
	case !ok:
		return 0, invalid("InputPath", " is invalid.")
	}
	return segments, nil
}

// findSyntaxError describes the position of the first syntax error in text. It returns "" if text is one or more JSON
// values separated by whitespace, because a multi-line template has one JSON string per line.
func findSyntaxError(text string) string {
	const space = " \t\r\n"
	for rest := text; ; {
		end, ok := endOfValue(rest)
		rest = rest[end:]
		next := strings.TrimLeft(rest, space)
		switch {
		case ok && next == "":
			return ""
		case !ok || next == rest:
			line, column := jsonscan.Position(text, len(text)-len(rest))
			return fmt.Sprintf(`[Source: (String)"%s"; line: %d, column: %d]`, text, line, column)
		}
	}
}

// endOfValue returns the end of the first JSON value in a text, or the offset of the error in it.
func endOfValue(text string) (end int, ok bool) {
	for s := jsonscan.New(text); ; {
		t, err := s.Next()
		if err != nil {
			return err.Offset, false
		}
		if s.Depth() == 0 {
			return t.End(), t.Kind != jsonscan.EndOfText
		}
	}
}
