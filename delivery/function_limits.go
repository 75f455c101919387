package delivery

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/pure/binding"
)

// limits combines the settings with the definition of a function. name is NAME, or NAME:QUALIFIER if that has its own
// entry. A setting that names the function wins, then the emulator's limits, then the definition, then the defaults.
func (fs Functions) limits(c *binding.Callee, name string, f *function) FunctionLimits {
	timeout, concurrency := override(fs.timeouts, c, name), override(fs.concurrencies, c, name)
	unqualified, _, _ := strings.Cut(name, ":")
	l := FunctionLimits{
		Group:         name,
		Concurrency:   cmp.Or(concurrency, min(c.Reserved, maxFunctionConcurrency), fs.concurrencies[""], defaultFunctionConcurrency),
		InvokeTimeout: cmp.Or(timeout, c.Timeout, fs.timeouts[""], defaultFunctionTimeout),
	}
	if l.Timeout = l.InvokeTimeout; timeout != 0 || c.Timeout == 0 {
		l.Timeout = max(l.Timeout, fs.minTimeout)
	}
	switch {
	case f.isEmulator(): // after a timeout, the handler would still be running when the next call arrives
		l.Group = "//" + strings.ToLower(f.url.Host)
		l.Concurrency = cmp.Or(concurrency, 1)
		l.Concurrency = min(l.Concurrency, cmp.Or(fs.emulators[l.Group], l.Concurrency))
		l.Timeout = max(cmp.Or(timeout, maxFunctionTimeout), fs.minTimeout)
	case c.Reserved > 0 && concurrency == 0: // a reservation covers all qualifiers
		l.Group = c.Account + "/" + unqualified
	case c.Created || f.hasAccount:
		l.Group = c.Account + "/" + name
	}
	return l
}

// override returns the value that a per-function setting has for a function, or zero. Names apply as in the lambda
// setting, except that a qualifier always falls back to its function.
func override[T comparable](values map[string]T, c *binding.Callee, name string) (value T) {
	unqualified, _, _ := strings.Cut(name, ":")
	for _, name := range [...]string{name, unqualified} {
		if value = cmp.Or(value, values[c.Account+"/"+name]); !c.Isolated {
			value = cmp.Or(value, values[name])
		}
	}
	return value
}
