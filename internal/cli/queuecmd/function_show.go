package queuecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

type functionShow struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Name    string `arg:"" help:"NAME or ACCOUNT/NAME, with an optional :QUALIFIER."`
	Account string `placeholder:"ID" help:"Account that owns the function (default: your user's account, or the cluster's default account)."`
	Env     bool   `help:"Print only the environment variables, as NAME=VALUE quoted for a shell. Holdfast does not pass them to the handler."`
}

func (c *functionShow) get(out *cmdutil.Console, part string, result any) error {
	account, name := binding.SplitEntry(c.Name)
	account, err := adminclient.AccountOr(out, c.Admin, cmp.Or(account, c.Account), c.StaleFlag)
	if err != nil {
		return err
	}
	target := adminclient.URL(c.Admin) + "/functions/" + url.PathEscape(account) + "/" + url.PathEscape(name) + part + c.Query(url.Values{})
	return adminclient.Call(out.Ctx, http.MethodGet, target, nil, adminclient.ReadTimeout, result)
}

func (c *functionShow) Run(out *cmdutil.Console) error {
	if c.Env {
		return c.showEnvironment(out)
	}
	var f lambdaadmin.FunctionDetails
	if err := c.get(out, "", &f); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, f)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	writeFunction(table, &f)
	return cmdutil.Flush(table)
}

// shellName matches the names that a shell can assign to, which it does only if they are not quoted.
var shellName = regexp.MustCompile(`^[A-Za-z_]\w*$`)

func (c *functionShow) showEnvironment(out *cmdutil.Console) error {
	var environment lambdaadmin.FunctionEnvironment
	if err := c.get(out, "/environment", &environment); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, environment)
	}
	for _, name := range slices.Sorted(maps.Keys(environment.Variables)) {
		value := environment.Variables[name]
		if !shellName.MatchString(name) {
			name = cmdutil.ShellQuote(name)
		}
		if _, err := fmt.Fprintf(out.Stdout, "%s=%s\n", name, cmdutil.ShellQuote(value)); err != nil {
			return err
		}
	}
	return nil
}

func writeFunction(table io.Writer, f *lambdaadmin.FunctionDetails) {
	row := func(name, value string) {
		if value != "" {
			_, _ = fmt.Fprintf(table, "%s\t%s\n", name, cmdutil.OneLine(value))
		}
	}
	row("function", f.ARN)
	row("status", f.Status())
	row("entry", f.Entry)
	row("url", f.URL)
	if f.Entry != "" {
		timeout, concurrency := (time.Duration(f.TimeoutMS) * time.Millisecond).String(), strconv.Itoa(f.Concurrency)
		if f.Created && f.ConfiguredTimeoutMS != f.TimeoutMS {
			timeout += fmt.Sprintf(" (lambda-timeout overrides the function's %s)", time.Duration(f.ConfiguredTimeoutMS)*time.Millisecond)
		}
		if reserved := f.ReservedConcurrency; reserved != nil && *reserved != f.Concurrency {
			concurrency += fmt.Sprintf(" (lambda-concurrency or the emulator's limit overrides the reserved %d)", *reserved)
		}
		row("timeout", timeout)
		row("concurrency", concurrency)
	}
	if last := f.LastFailure; last != nil {
		row("last failure", fmt.Sprintf("%s, from %s: %s", cmdutil.TimeText(last.AtMS), f.LastFailureSource, last))
	}
	if !f.Created {
		return
	}
	row("role", f.RoleARN)
	var document struct{ Statement []json.RawMessage }
	if json.Unmarshal([]byte(f.Policy), &document) != nil {
		row("policy", cmp.Or(f.Policy, "none"))
	}
	for _, statement := range document.Statement {
		row("policy", string(statement))
	}
	row("retries", fmt.Sprintf("%d after a handler error", f.Retries()))
	row("on failure", f.OnFailureARN)
	row("dead letters", f.DeadLetterARN)
	row("no effect", "code, runtime, handler, environment, layers, memory and the other hosting options")
	_, _ = fmt.Fprintln(table, "\nHoldfast runs no code. The handler at the URL gets neither the environment variables nor the role's credentials.")
}
