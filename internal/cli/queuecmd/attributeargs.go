package queuecmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// attributeArgs holds NAME=VALUE arguments with AWS attribute names, in command-line order. The API validates them. If
// an argument is malformed, the field's "hint" struct tag is appended to the error.
type attributeArgs []attributeArg

type attributeArg struct{ name, value string }

// Decode implements kong.MapperValue.
func (a *attributeArgs) Decode(ctx *kong.DecodeContext) error {
	for ctx.Scan.Peek().IsValue() {
		text := ctx.Scan.Pop().String()
		name, value, ok := strings.Cut(text, "=")
		switch {
		case !ok || name == "":
			return fmt.Errorf("%q: expected NAME=VALUE%s", text, ctx.Value.Tag.Get("hint"))
		case a.has(name):
			return fmt.Errorf("attribute %s is given twice", name)
		}
		*a = append(*a, attributeArg{name, value})
	}
	return nil
}

func (a *attributeArgs) has(name string) bool {
	return slices.ContainsFunc(*a, func(arg attributeArg) bool { return arg.name == name })
}

// setDefault adds an attribute unless it was already given on the command line.
func (a *attributeArgs) setDefault(name, value string) {
	if !a.has(name) {
		*a = append(*a, attributeArg{name, value})
	}
}

func (a *attributeArgs) asMap() map[string]string {
	if len(*a) == 0 {
		return nil // the Query protocol has no encoding for an empty map
	}
	m := map[string]string{}
	for _, arg := range *a {
		m[arg.name] = arg.value
	}
	return m
}
