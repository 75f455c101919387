package main

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/raftfsm"
)

// settingTimeout is how long a change may take: it is a log entry, and may
// have to wait for a leader.
const settingTimeout = 30 * time.Second

type settingsCommand struct {
	Get settingsGet `cmd:"" help:"Show all settings or one setting, with the effective value of any that is overridden."`
	Set settingsSet `cmd:"" help:"Change a setting on all nodes. The change persists across restarts."`

	Reseal settingsReseal `cmd:"" help:"Re-encrypt all secret access keys with the first key in the nodes' --master-key-file."`
}

// oneNode is embedded in commands that talk to one running node.
type oneNode struct {
	Admin string `default:"http://127.0.0.1:4567" placeholder:"URL" help:"URL of a node's admin port, or a comma-separated list to try in order (default: ${default})."`
}

// staleFlag is embedded in commands that look into the state of one running node.
type staleFlag struct {
	Stale bool `help:"Read the node's local state even if the node is not ready. The result may be stale."`
}

// query is the end of a URL that looks into the state; it changes values.
func (f staleFlag) query(values url.Values) string {
	if f.Stale {
		values.Set("stale", "true")
	}
	if len(values) == 0 {
		return ""
	}
	return "?" + values.Encode()
}

type settingsGet struct {
	oneNode
	jsonFlag
	staleFlag
	Name string `arg:"" optional:"" help:"Print only the stored value of this setting."`
}

func (c *settingsGet) Run(out *console) error {
	settings, err := readSettings(out, c.Admin, c.staleFlag)
	if err != nil {
		return err
	}
	if c.Name != "" {
		value, ok := settings[c.Name]
		if !ok {
			return fmt.Errorf("unknown setting %q: holdfast settings get lists all settings", c.Name)
		}
		noteOverrides(out, settings, c.Name)
		if c.JSON {
			return writeJSON(out.stdout, value)
		}
		_, err := fmt.Fprintln(out.stdout, value)
		return err
	}
	names := slices.Sorted(maps.Keys(settings))
	if c.JSON {
		noteOverrides(out, settings, names...)
		return writeJSON(out.stdout, settings)
	}
	overrides := admin.SettingOverrides(settings)
	table := tabwriter.NewWriter(out.stdout, 0, 0, 2, ' ', 0)
	for _, name := range names {
		value := settings[name]
		if override := overrides[name]; override != "" {
			value += " (" + override + ")"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\n", name, value)
	}
	return flush(table)
}

// noteOverrides reports which of the named settings are overridden. It writes to stderr, because scripts read the
// stored values from stdout.
func noteOverrides(out *console, settings map[string]string, names ...string) {
	overrides := admin.SettingOverrides(settings)
	for _, name := range names {
		if override := overrides[name]; override != "" {
			_, _ = fmt.Fprintf(out.stderr, "note: %s is overridden (%s)\n", name, override)
		}
	}
}

// readSettings reads the settings in force from an admin port.
func readSettings(out *console, admin string, stale staleFlag) (settings map[string]string, err error) {
	target := adminURL(admin) + "/settings" + stale.query(url.Values{})
	err = callAdmin(out.ctx, http.MethodGet, target, nil, lookTimeout, &settings)
	return settings, err
}

type settingsSet struct {
	oneNode
	jsonFlag
	Name  string `arg:"" help:"Name of the setting, as listed by holdfast settings get."`
	Value string `arg:"" help:"New value. Separate list items with commas, give a file path for sns-ca, or pass an empty string to clear the setting."`

	DryRun bool `env:"-" help:"With access enforce, list what would stop working without changing anything."`
}

func (c *settingsSet) Run(out *console, parsed *kong.Context) error {
	switch {
	case c.DryRun && !c.enforcesAccess():
		return usageError("--dry-run is only supported for: holdfast settings set access enforce")
	case c.DryRun:
		return c.previewAccess(out)
	case c.enforcesAccess() && !c.JSON:
		if err := c.previewAccess(out); err != nil {
			return err
		}
	}
	value, err := c.proposedValue(parsed.Model)
	if err != nil {
		return err
	}
	var settings map[string]string
	target := adminURL(c.Admin) + "/settings/" + url.PathEscape(c.Name)
	if err := callAdmin(out.ctx, http.MethodPut, target, strings.NewReader(value), settingTimeout, &settings); err != nil {
		return err
	}
	for _, warning := range functionLimitWarnings(c.Name, settings) {
		_, _ = fmt.Fprintln(out.stderr, "warning:", warning)
	}
	noteOverrides(out, settings, c.Name)
	if c.JSON {
		return writeJSON(out.stdout, settings)
	}
	_, err = fmt.Fprintf(out.stdout, "%s is %s\n", c.Name, settings[c.Name])
	return err
}

// proposedValue reads the value as the flag that seeds the setting would. The log gets
// the standard spelling, which nodes of every version read alike.
func (c *settingsSet) proposedValue(app *kong.Application) (string, error) {
	flag := serveFlag(app, c.Name)
	if flag == nil {
		return c.Value, nil
	}
	text, err := normalize(flag, c.Value)
	if err != nil {
		return "", fmt.Errorf("setting %s: %w", c.Name, err)
	}
	return settingValue(c.Name, text)
}

// caSetting is typed as the name of a file, and holds what is in it: other nodes do not have the file.
const caSetting = "sns-ca"

// settingValue is the value that what the operator typed stands for.
func settingValue(name, typed string) (string, error) {
	if name != caSetting || typed == "" {
		return typed, nil
	}
	content, err := os.ReadFile(typed)
	if err != nil {
		return "", fmt.Errorf("setting %s: %w", name, err)
	}
	if len(content) == 0 || len(content) > raftfsm.MaxSettingSize {
		return "", fmt.Errorf("setting %s: %s: expected PEM certificates of at most %s", name, typed, byteSize(raftfsm.MaxSettingSize))
	}
	return string(content), nil
}

// setCommand is the command line that puts a flag in force in a cluster that has formed without it.
func (f *serveFlags) setCommand(admin string, given raftfsm.NamedSetting) string {
	if given.Name == caSetting {
		given.Value = f.SNSCA
	}
	return fmt.Sprintf("holdfast settings set %s %s --admin %s", given.Name, shellQuote(given.Value), admin)
}
