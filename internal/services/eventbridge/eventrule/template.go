package eventrule

import (
	"slices"
	"strings"
)

// The variables that EventBridge predefines for input templates.
const (
	ruleARN       = "aws.events.rule-arn"
	ruleName      = "aws.events.rule-name"
	ingestionTime = "aws.events.event.ingestion-time"
	eventSummary  = "aws.events.event"
	eventJSON     = "aws.events.event.json"
)

// placeholder is a "<name>" in a template.
type placeholder struct {
	from, to int32
	variable uint8 // index into Input.variables
	context  context
}

func (p placeholder) name(template string) string { return template[p.from+1 : p.to-1] }

// context is the syntactic position of a placeholder in its template.
type context byte

const (
	asValue  context = iota // outside any string
	inText                  // in a top-level string: the whole template or one of its lines
	inString                // in a string inside an object or an array
)

// compileTemplate finds and validates the placeholders. Like AWS, it requires the template to be valid JSON when every
// placeholder is replaced by null, so no value that Apply inserts can change the structure of the result.
func (in *Input) compileTemplate(paths []NamedPath) *InputError {
	if err := in.checkText("InputTemplate"); err != nil {
		return err
	}
	declared, err := declare(paths)
	if err != nil {
		return err
	}
	in.placeholders = findPlaceholders(in.text)
	if len(paths) == 0 {
		in.keepUndeclaredAsText(declared)
	}
	var withNulls strings.Builder
	var end int32
	for i := range in.placeholders {
		p := &in.placeholders[i]
		name := p.name(in.text)
		variable, ok := declared[name]
		if !ok {
			return invalid("InputTemplate", " contains invalid placeholder %s.", name)
		}
		p.variable = in.use(variable)
		withNulls.WriteString(in.text[end:p.from] + "null")
		end = p.to
	}
	if where := findSyntaxError(withNulls.String() + in.text[end:]); where != "" {
		return invalid("Invalid InputTemplate", " : %s.", where)
	}
	in.work += len(in.placeholders)
	return nil
}

// keepUndeclaredAsText drops the undeclared placeholders inside strings. Outside a string, they cannot be valid JSON.
func (in *Input) keepUndeclaredAsText(declared map[string]string) {
	isText := func(p placeholder) bool { return p.context != asValue && declared[p.name(in.text)] == "" }
	if slices.ContainsFunc(in.placeholders, isText) {
		in.placeholders = slices.Clone(slices.DeleteFunc(in.placeholders, isText)) // Size does not cover the freed capacity
		in.since = awsInputVersion
	}
}

// declare maps each allowed placeholder name to its JSON path or predefined variable.
func declare(paths []NamedPath) (map[string]string, *InputError) {
	if len(paths) > maxPaths {
		return nil, invalid("InputPathsMap", " must have at most %d entries.", maxPaths)
	}
	declared := map[string]string{ruleARN: ruleARN, ruleName: ruleName, ingestionTime: ingestionTime, eventSummary: eventSummary, eventJSON: eventJSON}
	for _, p := range paths {
		if p.Name == "" || len(p.Name) > maxNameLength || nameLength(p.Name) < len(p.Name) || strings.Contains(p.Name, ".") {
			return nil, invalid("InputPathsMap", " must have keys of 1 to %d letters, digits, hyphens and underscores.", maxNameLength)
		}
		if _, err := checkPath(p.Path); err != nil {
			return nil, err
		}
		declared[p.Name] = p.Path
	}
	return declared, nil
}

// use returns the index of variable in in.variables, adding it on first use.
func (in *Input) use(variable string) uint8 {
	if i := slices.Index(in.variables, variable); i >= 0 {
		return uint8(i)
	}
	segments, isPath := countSegments(variable)
	if isPath {
		in.paths = append(in.paths, variable)
	} else if variable == eventSummary {
		in.paths = append(in.paths, summaryPaths...)
	}
	in.variables, in.work = append(in.variables, variable), in.work+segments
	return uint8(len(in.variables) - 1)
}

// findPlaceholders returns each "<name>" in the template. Any other "<" is literal text.
func findPlaceholders(template string) (found []placeholder) {
	where, depth := asValue, 0
	for i := 0; i < len(template); i++ {
		switch c := template[i]; {
		case c == '<':
			if end := i + 1 + nameLength(template[i+1:]); end > i+1 && strings.HasPrefix(template[end:], ">") {
				found = append(found, placeholder{from: int32(i), to: int32(end + 1), context: where})
			}
		case c == '\\':
			i++
		case where != asValue:
			if c == '"' {
				where = asValue
			}
		case c == '"' && depth == 0:
			where = inText
		case c == '"':
			where = inString
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	return found
}

// nameLength returns the length of the variable name at the start of text.
func nameLength(text string) int {
	for i := range len(text) {
		if c := text[i]; (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '_' && c != '-' && c != '.' {
			return i
		}
	}
	return len(text)
}
