package delivery

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// FunctionOverrides lists, as NAME=VALUE, the effective timeout and concurrency of each function for which they differ
// from the configured ones. Invalid rules have no overrides.
func (r Rules) FunctionOverrides() (timeouts, concurrencies []string) {
	functions, err := r.ParseFunctions()
	if err != nil {
		return nil, nil
	}
	// ParseFunctions has validated both lists.
	timeout, _ := parsePerFunction(r.FunctionTimeout, parseFunctionTimeout)
	concurrency, _ := parsePerFunction(r.FunctionConcurrency, parseFunctionConcurrency)
	for _, name := range slices.Sorted(maps.Keys(functions.byName)) {
		f := functions.byName[name]
		if f.Timeout != cmp.Or(forFunction(timeout, name), timeout[""], defaultFunctionTimeout) {
			timeouts = append(timeouts, fmt.Sprintf("%s=%gs", name, f.Timeout.Seconds()))
		}
		if f.Concurrency != cmp.Or(forFunction(concurrency, name), concurrency[""], defaultFunctionConcurrency) {
			concurrencies = append(concurrencies, fmt.Sprintf("%s=%d", name, f.Concurrency))
		}
	}
	return timeouts, concurrencies
}
