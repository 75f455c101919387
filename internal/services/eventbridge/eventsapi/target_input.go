package eventsapi

import (
	"cmp"
	"errors"
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/eventrule"
)

// Maximum lengths from AWS's API model, in characters.
const (
	maxInput = 8192
	maxPath  = 256
)

// readInput reads and validates a target's Input, InputPath or InputTransformer. An empty string counts as absent.
func readInput(item awsshape.Input, targetID string) (eventrule.InputConfig, error) {
	var given []eventrule.InputConfig
	if text := item.Text("Input", 0, maxInput); text != "" {
		given = append(given, eventrule.InputConfig{Kind: eventrule.Constant, Text: text})
	}
	if text := item.Text("InputPath", 0, maxPath); text != "" {
		given = append(given, eventrule.InputConfig{Kind: eventrule.Path, Text: text})
	}
	if transformer, ok := item.Structure("InputTransformer"); ok {
		given = append(given, readTransformer(transformer))
	}
	switch {
	case len(given) == 0:
		return eventrule.InputConfig{}, nil
	case len(given) > 1:
		return eventrule.InputConfig{}, validationError("Only one of Input, InputPath, or InputTransformer must be provided for target %s.", targetID)
	}
	_, err := eventrule.Compile(given[0])
	if invalid, ok := errors.AsType[*eventrule.InputError](err); ok {
		err = errValidation.With(invalid.Message(targetID))
	}
	return given[0], err
}

func readTransformer(in awsshape.Input) eventrule.InputConfig {
	in.Require("InputTemplate")
	c := eventrule.InputConfig{Kind: eventrule.Template, Text: in.Text("InputTemplate", 1, maxInput)}
	for _, pair := range in.TextMap("InputPathsMap") {
		c.Paths = append(c.Paths, eventrule.NamedPath{Name: pair.Key, Path: pair.Value})
	}
	slices.SortFunc(c.Paths, func(a, b eventrule.NamedPath) int { return cmp.Compare(a.Name, b.Name) })
	return c
}

func writeInput(out awsshape.Output, c eventrule.InputConfig) {
	switch c.Kind {
	case eventrule.Constant:
		out.Text("Input", c.Text)
	case eventrule.Path:
		out.Text("InputPath", c.Text)
	case eventrule.Template:
		out.Structure("InputTransformer", func() {
			if paths := (wire.Map{JSON: "InputPathsMap"}); len(c.Paths) > 0 {
				out.OpenMap(paths)
				for _, p := range c.Paths {
					out.Pair(paths, p.Name, p.Path)
				}
				out.CloseMap(paths)
			}
			out.Text("InputTemplate", c.Text)
		})
	}
}
