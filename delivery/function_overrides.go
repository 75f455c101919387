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
	for _, name := range slices.Sorted(maps.Keys(functions.urls)) {
		c := entryCallee(name)
		f, _ := functions.resolve(c)
		if f.Timeout != f.InvokeTimeout {
			timeouts = append(timeouts, fmt.Sprintf("%s=%gs", name, f.Timeout.Seconds()))
		}
		if f.Concurrency != cmp.Or(override(functions.concurrencies, c, c.Name), functions.concurrencies[""], defaultFunctionConcurrency) {
			concurrencies = append(concurrencies, fmt.Sprintf("%s=%d", name, f.Concurrency))
		}
	}
	return timeouts, concurrencies
}
