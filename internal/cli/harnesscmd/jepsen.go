package harnesscmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen"
	"holdfast.internal/jepsen/ledger"
	"holdfast.internal/jepsen/report"
)

// exitJepsenUsage is EX_USAGE from sysexits.h. The usual code 2 is taken by the verdict "unknown".
const exitJepsenUsage = 64

var verdictCodes = map[report.Verdict]int{report.Valid: 0, report.Violation: 1, report.Unknown: 2, report.Error: 3}

// JepsenCommand is the command holdfast jepsen.
type JepsenCommand struct {
	Run     jepsenRun     `cmd:"" help:"Run workloads against a cluster, inject faults, and check the history of operations."`
	Soak    jepsenSoak    `cmd:"" help:"Repeat runs with consecutive seeds for a number of hours."`
	Check   jepsenCheck   `cmd:"" help:"Check the recorded history of an earlier run."`
	Replay  jepsenReplay  `cmd:"" help:"Repeat an earlier run with the same fault plan."`
	Doctor  jepsenDoctor  `cmd:"" help:"List the workloads, and the faults that this machine can inject."`
	Explain jepsenExplain `cmd:"" help:"Describe a property and how it is checked."`
	Ledger  jepsenLedger  `cmd:"" help:"Summarize the runs in a ledger file."`
}

// Help implements kong.HelpProvider.
func (JepsenCommand) Help() string {
	return "Exit codes: 0 valid, 1 violation, 2 unknown, 3 error, 64 usage error."
}

// verdictError makes the process exit with the code of a verdict. It has no message, as the report is already printed.
type verdictError report.Verdict

func (verdictError) Error() string { return "" }

// JepsenExitCode maps err to an exit code, so that an ordinary failure is never mistaken for a violation (code 1).
func JepsenExitCode(err error) int {
	if verdict, ok := errors.AsType[verdictError](err); ok {
		return verdictCodes[report.Verdict(verdict)]
	}
	if errors.Is(err, jepsen.ErrUsage) || cmdutil.ExitCode(err) == cmdutil.ExitUsage {
		return exitJepsenUsage
	}
	return verdictCodes[report.Error]
}

func endWith(verdict report.Verdict) error {
	if verdict == report.Valid {
		return nil
	}
	return verdictError(verdict)
}

// verdictFlags is embedded in the commands that produce a verdict.
type verdictFlags struct {
	cmdutil.JSONFlag
}

// print writes the report of a result. Any error other than a usage error becomes a report with the verdict Error.
func (f verdictFlags) print(out *cmdutil.Console, result *jepsen.Result, err error) (*report.Report, error) {
	if errors.Is(err, jepsen.ErrUsage) {
		return nil, err
	}
	if err != nil {
		result = &jepsen.Result{Report: &report.Report{Verdict: report.Error, Reasons: []string{err.Error()}}}
	}
	if f.JSON {
		return result.Report, cmdutil.WriteJSON(out.Stdout, result.Report)
	}
	return result.Report, result.Report.WriteText(out.Stdout, result.Operations)
}

// runFlags is embedded in the commands that execute test runs.
type runFlags struct {
	targetFlags
	Out    string `type:"path" placeholder:"DIR" help:"Directory for histories and reports (default: a new directory in ./holdfast-runs)."`
	Ledger string `type:"path" placeholder:"FILE" help:"Append a line for each run to this ledger file."`
	verdictFlags
}

// runOnce executes one test run, prints its report and appends it to the ledger.
func (f *runFlags) runOnce(out *cmdutil.Console, c jepsen.Config) (*report.Report, error) {
	if err := f.checkLedger(); err != nil {
		return nil, cmdutil.UsageError("--ledger: %w", err)
	}
	c.Progress = func(line string) { cmdutil.Remark(out, line) }
	c.Replay = "holdfast jepsen replay " + cmdutil.ShellQuote(c.Dir) + targetWords(c.Target)
	result, err := jepsen.Run(out.Ctx, c)
	r, err := f.print(out, result, err)
	if r == nil || r.Operations == 0 || f.Ledger == "" {
		return r, err
	}
	if failed := ledger.Append(f.Ledger, ledger.FromReport(r)); failed != nil {
		err = errors.Join(err, fmt.Errorf("the run could not be added to the ledger: %w", failed))
	}
	return r, err
}

// checkLedger returns an error if --ledger names a file that is not a ledger, or a new file in a missing directory.
func (f *runFlags) checkLedger() error {
	if f.Ledger == "" {
		return nil
	}
	_, err := ledger.Read(f.Ledger)
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(filepath.Dir(f.Ledger))
	}
	return err
}

// holdSignals prevents a second Ctrl-C, SIGHUP or SIGPIPE from killing the process before it has reverted the injected
// faults and printed its verdict.
func holdSignals(out *cmdutil.Console) (release func()) {
	cmdutil.OutliveReaders()
	signal.Notify(make(chan os.Signal, 1), cmdutil.StopSignals()...)
	if signal.Ignored(syscall.SIGHUP) { // for example under nohup
		return func() {}
	}
	out.Ctx, release = signal.NotifyContext(out.Ctx, syscall.SIGHUP)
	return release
}

type jepsenCheck struct {
	Dir     string `arg:"" type:"path" help:"Output directory of the run."`
	Rewrite bool   `help:"Regenerate the reports in the directory."`
	verdictFlags
}

func (c *jepsenCheck) Run(out *cmdutil.Console) error {
	result, err := jepsen.Check(c.Dir)
	if err == nil && c.Rewrite {
		err = result.Save(c.Dir)
	}
	r, err := c.print(out, result, err)
	if err != nil {
		return err
	}
	return endWith(r.Verdict)
}
