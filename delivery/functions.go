package delivery

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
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

// functionName matches a Lambda function name with an optional version or alias.
var functionName = regexp.MustCompile(`^[\w-]{1,64}(:[\w$-]{1,128})?$`)

// FunctionLimits holds the concurrency limit and the timeouts for calls to a Lambda function.
type FunctionLimits struct {
	// Group identifies a set of functions whose calls share one Concurrency limit.
	Group       string
	Concurrency int
	// Timeout applies to Client.Send. It is at least Rules.Timeout, and defaults to 900 s for the Lambda emulator.
	Timeout time.Duration
	// InvokeTimeout applies to Client.Invoke. It is the value from Rules.FunctionTimeout, without adjustments.
	InvokeTimeout time.Duration
}

type function struct {
	FunctionLimits
	url *url.URL
}

func (f *function) isEmulator() bool { return f.url.Path == emulatorPath }

// Functions is the set of Lambda functions configured in Rules. The zero value is an empty set.
type Functions struct{ byName map[string]*function }

// Limits returns the limits of the function with the given ARN, or false if no URL is configured for it.
func (fs Functions) Limits(arn string) (FunctionLimits, bool) {
	if f := fs.find(arn); f != nil {
		return f.FunctionLimits, true
	}
	return FunctionLimits{}, false
}

func (fs Functions) find(arn string) *function {
	_, name, _ := strings.Cut(arn, ":function:")
	return forFunction(fs.byName, name)
}

// forFunction looks up a name that may include a version or alias, and falls back to the unqualified function name.
func forFunction[T comparable](values map[string]T, name string) T {
	unqualified, _, _ := strings.Cut(name, ":")
	return cmp.Or(values[name], values[unqualified])
}

// ParseFunctions parses the Lambda function settings. It returns the same errors for them as Check.
func (r Rules) ParseFunctions() (Functions, error) {
	urls, err := parseFunctionURLs(r.Functions)
	if err != nil {
		return Functions{}, fmt.Errorf("setting lambda: %w", err)
	}
	timeouts, err := parsePerFunction(r.FunctionTimeout, parseFunctionTimeout)
	if err != nil {
		return Functions{}, fmt.Errorf("setting lambda-timeout: %w", err)
	}
	concurrencies, err := parsePerFunction(r.FunctionConcurrency, parseFunctionConcurrency)
	if err != nil {
		return Functions{}, fmt.Errorf("setting lambda-concurrency: %w", err)
	}
	byName, lowest := map[string]*function{}, map[string]int{}
	for name, u := range urls {
		f := &function{url: u, FunctionLimits: FunctionLimits{
			Group:       name,
			Concurrency: cmp.Or(concurrencies[""], defaultFunctionConcurrency),
			Timeout:     cmp.Or(timeouts[""], defaultFunctionTimeout),
		}}
		if f.isEmulator() { // after a timeout, the handler would still be running when the next call arrives
			f.FunctionLimits = FunctionLimits{Group: "//" + strings.ToLower(u.Host), Concurrency: 1, Timeout: maxFunctionTimeout}
		}
		f.Concurrency = cmp.Or(forFunction(concurrencies, name), f.Concurrency)
		f.InvokeTimeout = cmp.Or(forFunction(timeouts, name), timeouts[""], defaultFunctionTimeout)
		f.Timeout = max(cmp.Or(forFunction(timeouts, name), f.Timeout), r.Timeout)
		byName[name], lowest[f.Group] = f, min(f.Concurrency, cmp.Or(lowest[f.Group], f.Concurrency))
	}
	for _, f := range byName {
		f.Concurrency = lowest[f.Group]
	}
	return Functions{byName}, nil
}

func parseFunctionURLs(list string) (map[string]*url.URL, error) {
	urls := map[string]*url.URL{}
	for _, item := range splitList(list) {
		name, address, ok := strings.Cut(item, "=")
		if !ok || !functionName.MatchString(name) {
			return nil, errors.New("expected NAME=URL, where NAME consists of letters, digits, hyphens and underscores; write a comma in the URL as %2C")
		}
		if urls[name] != nil {
			return nil, fmt.Errorf("function %s is listed twice", name)
		}
		u, err := parseURL(address, "http", "https")
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		urls[name] = u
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
		if _, repeated := values[name]; repeated || named && !functionName.MatchString(name) {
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
