package delivery

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
)

const (
	defaultFunctionTimeout     = 30 * time.Second
	maxFunctionTimeout         = 900 * time.Second // AWS Lambda's limit
	defaultFunctionConcurrency = 32
	maxFunctionConcurrency     = 1250

	// emulatorPath is the only path that AWS's Lambda runtime interface emulator serves. The emulator responds when the
	// handler has finished, keeps the handler running if the caller disconnects, and crashes if a second call arrives
	// meanwhile. Its source also has code that rejects such a call with an empty 400 response.
	emulatorPath = "/2015-03-31/functions/function/invocations"
)

const (
	qualifiedName = `[\w-]{1,64}(:[\w$-]{1,128})?` // a Lambda function name with an optional version or alias
	accountPrefix = `(\d{12}/)?`
)

var (
	functionName = regexp.MustCompile(`^` + qualifiedName + `$`)
	entryName    = regexp.MustCompile(`^` + accountPrefix + qualifiedName + `$`)
	patternName  = regexp.MustCompile(`^` + accountPrefix + `\*$`)
)

// FunctionLimits holds the concurrency limit and the timeouts for calls to a Lambda function.
type FunctionLimits struct {
	// Group identifies a set of functions whose calls share one Concurrency limit.
	Group       string
	Concurrency int
	// Timeout applies to Client.Send. It defaults to 900 s for the Lambda emulator, and is at least Rules.Timeout unless
	// it is a created function's own.
	Timeout time.Duration
	// InvokeTimeout applies to Client.Invoke. It is the configured timeout, without adjustments.
	InvokeTimeout time.Duration
}

type function struct {
	FunctionLimits
	url        *url.URL
	pattern    bool // the URL comes from a pattern, so a tenant has chosen part of it
	hasAccount bool // the entry names an account
}

func (f *function) isEmulator() bool { return f.url.Path == emulatorPath }

// Functions is the set of Lambda functions configured in Rules. The zero value is an empty set.
type Functions struct {
	table         binding.Table
	urls          map[string]*url.URL // of the exact entries
	timeouts      map[string]time.Duration
	concurrencies map[string]int
	emulators     map[string]int // the lowest concurrency of each emulator's exact entries, by FunctionLimits.Group
	minTimeout    time.Duration  // Rules.Timeout
}

// Entries yields the names of the entries of the lambda setting, in any order.
func (fs Functions) Entries() iter.Seq[string] { return maps.Keys(fs.table) }

// Limits returns the limits of the function with the given ARN, or false if no exact entry has a URL for it.
func (fs Functions) Limits(arn string) (FunctionLimits, bool) {
	if f := fs.find(arn, binding.Callee{}); f != nil {
		return f.FunctionLimits, true
	}
	return FunctionLimits{}, false
}

// Resolve returns the limits of a function and the entry that serves it. Both are zero if it has no URL.
func (fs Functions) Resolve(c binding.Callee) (FunctionLimits, binding.Match) {
	if f, m := fs.resolve(&c); f != nil {
		return f.FunctionLimits, m
	}
	return FunctionLimits{}, binding.Match{}
}

// find returns the function c or, if c is zero, the exact entry for an ARN. It returns nil if there is no URL.
func (fs Functions) find(arn string, c binding.Callee) *function {
	if c.Name == "" {
		a, _ := arns.Parse(arn)
		_, c.Name, _ = strings.Cut(arn, ":function:")
		c.Account = a.Account
	}
	f, _ := fs.resolve(&c)
	return f
}

func (fs Functions) resolve(c *binding.Callee) (*function, binding.Match) {
	m, ok := fs.table.Resolve(c.Query)
	if !ok {
		return nil, m
	}
	account, name := binding.SplitEntry(m.Entry)
	f := &function{url: fs.urls[m.Entry], pattern: m.Pattern, hasAccount: account != ""}
	if m.Pattern {
		var err error
		name, _, _ = strings.Cut(c.Name, ":")
		if f.url, err = parseURL(m.URL, "http", "https"); err != nil || !functionName.MatchString(name) {
			return nil, m
		}
	}
	f.FunctionLimits = fs.limits(c, name, f)
	return f, m
}

// entryCallee returns the function that an exact entry serves if none was created.
func entryCallee(entry string) *binding.Callee {
	account, name := binding.SplitEntry(entry)
	return &binding.Callee{Query: binding.Query{Account: account, Name: name}}
}

// ParseFunctions parses the Lambda function settings. It returns the same errors for them as Check.
func (r Rules) ParseFunctions() (Functions, error) {
	fs := Functions{table: binding.Parse(r.Functions), emulators: map[string]int{}, minTimeout: r.Timeout}
	var err error
	if fs.urls, err = parseFunctionURLs(r.Functions); err != nil {
		return Functions{}, fmt.Errorf("setting lambda: %w", err)
	}
	if fs.timeouts, err = parsePerFunction(r.FunctionTimeout, parseFunctionTimeout); err != nil {
		return Functions{}, fmt.Errorf("setting lambda-timeout: %w", err)
	}
	if fs.concurrencies, err = parsePerFunction(r.FunctionConcurrency, parseFunctionConcurrency); err != nil {
		return Functions{}, fmt.Errorf("setting lambda-concurrency: %w", err)
	}
	for entry := range fs.urls {
		if f, _ := fs.resolve(entryCallee(entry)); f.isEmulator() {
			fs.emulators[f.Group] = f.Concurrency // limits has applied the lowest so far
		}
	}
	return fs, nil
}

// parseFunctionURLs validates all entries, and returns the URLs of the exact ones.
func parseFunctionURLs(list string) (map[string]*url.URL, error) {
	urls, seen := map[string]*url.URL{}, map[string]bool{}
	for _, item := range splitList(list) {
		name, address, ok := strings.Cut(item, "=")
		pattern := patternName.MatchString(name)
		if !ok || !pattern && !entryName.MatchString(name) {
			return nil, errors.New("expected NAME=URL, where NAME consists of letters, digits, hyphens and underscores or is *, " +
				"and may begin with an account ID and a slash; write a comma in the URL as %2C")
		}
		if seen[name] {
			return nil, fmt.Errorf("function %s is listed twice", name)
		}
		if seen[name] = true; pattern {
			address = binding.Expand(address, "000000000000", "name")
		}
		u, err := parseURL(address, "http", "https")
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: %w", name, err)
		case !pattern:
			urls[name] = u
		case strings.ContainsAny(address, "{}"):
			return nil, fmt.Errorf("%s: the only placeholders are {name} and {account}", name)
		}
	}
	return urls, nil
}

// parsePerFunction parses a default and per-function values, such as "30s,resize=2m". The default's key is "".
func parsePerFunction[T any](list string, parse func(string) (T, error)) (map[string]T, error) {
	values := map[string]T{}
	for _, item := range splitList(list) {
		name, text, named := strings.Cut(item, "=")
		if !named {
			name, text = "", item
		}
		if _, repeated := values[name]; repeated || named && !entryName.MatchString(name) {
			return nil, fmt.Errorf("%q: expected at most one default value and one NAME=VALUE per function", item)
		}
		value, err := parse(text)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", item, err)
		}
		values[name] = value
	}
	return values, nil
}

func parseFunctionTimeout(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil || d < time.Second || d > maxFunctionTimeout {
		return 0, errors.New("expected a duration from 1s to 900s")
	}
	return d, nil
}

func parseFunctionConcurrency(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > maxFunctionConcurrency {
		return 0, fmt.Errorf("expected a number from 1 to %d", maxFunctionConcurrency)
	}
	return n, nil
}
