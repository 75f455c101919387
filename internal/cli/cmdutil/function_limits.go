package cmdutil

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// FunctionTimeout is one item of the lambda-timeout setting: a duration, or NAME=DURATION.
type FunctionTimeout string

// parseFunctionTimeout accepts any duration that parseDuration does, and rewrites it in a form that nodes accept.
func parseFunctionTimeout(item string) (FunctionTimeout, error) {
	name, value := splitFunctionLimit(item)
	d, err := parseDuration(value)
	if _, strict := time.ParseDuration(value); strict != nil {
		value = d.String()
	}
	if name != "" {
		value = name + "=" + value
	}
	return FunctionTimeout(value), err
}

// splitFunctionLimit splits a NAME=VALUE item. For a bare VALUE, which sets the default, name is empty.
func splitFunctionLimit(item string) (name, value string) {
	name, value, named := strings.Cut(item, "=")
	if !named {
		name, value = "", item
	}
	return strings.TrimSpace(name), strings.TrimSpace(value)
}

// JoinFunctionTimeouts formats items as the comma-separated value of the lambda-timeout setting.
func JoinFunctionTimeouts(items []FunctionTimeout) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = string(item)
	}
	return strings.Join(texts, ",")
}

// FunctionLimitWarnings returns a warning for each item of a setting that names an unknown function. Such items are not
// rejected, because the function may be added next.
func FunctionLimitWarnings(setting string, settings map[string]string) (warnings []string) {
	if setting != "lambda-timeout" && setting != "lambda-concurrency" {
		return nil
	}
	var known []string
	for item := range strings.SplitSeq(settings["lambda"], ",") {
		name, _ := splitFunctionLimit(item)
		unqualified, _, _ := strings.Cut(name, ":")
		known = append(known, name, unqualified)
	}
	for item := range strings.SplitSeq(settings[setting], ",") {
		if name, _ := splitFunctionLimit(item); name != "" && !slices.Contains(known, name) {
			warnings = append(warnings, fmt.Sprintf("%s has no effect: the lambda setting has no function %q", item, name))
		}
	}
	return warnings
}
