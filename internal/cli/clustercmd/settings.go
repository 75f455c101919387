package clustercmd

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/pure/typo"
)

const maxSuggestions = 3

// SettingsCommand is the command holdfast settings.
type SettingsCommand struct {
	Get settingsGet `cmd:"" help:"Show all settings or one setting, with the effective value of any that is overridden."`
	Set settingsSet `cmd:"" help:"Change a setting on all nodes. The change persists across restarts."`

	Reseal settingsReseal `cmd:"" help:"Re-encrypt all secret access keys with the first key in the nodes' --master-key-file."`
}

type settingsGet struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	adminclient.StaleFlag
	Name string `arg:"" optional:"" help:"Print only the stored value of this setting."`
}

func (c *settingsGet) Run(out *cmdutil.Console) error {
	settings, err := adminclient.ReadSettings(out, c.Admin, c.StaleFlag)
	if err != nil {
		return err
	}
	if c.Name != "" {
		value, ok := settings[c.Name]
		if !ok {
			return unknownSetting(c.Name, settings)
		}
		noteOverrides(out, settings, c.Name)
		if c.JSON {
			return cmdutil.WriteJSON(out.Stdout, value)
		}
		_, err := fmt.Fprintln(out.Stdout, value)
		return err
	}
	names := slices.Sorted(maps.Keys(settings))
	if c.JSON {
		noteOverrides(out, settings, names...)
		return cmdutil.WriteJSON(out.Stdout, settings)
	}
	overrides := admin.SettingOverrides(settings)
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	for _, name := range names {
		value := settings[name]
		if override := overrides[name]; override != "" {
			value += " (" + override + ")"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\n", name, value)
	}
	return cmdutil.Flush(table)
}

// noteOverrides reports which of the named settings are overridden. It writes to stderr, because scripts read the
// stored values from stdout.
func noteOverrides(out *cmdutil.Console, settings map[string]string, names ...string) {
	overrides := admin.SettingOverrides(settings)
	for _, name := range names {
		if override := overrides[name]; override != "" {
			_, _ = fmt.Fprintf(out.Stderr, "note: %s is overridden (%s)\n", name, override)
		}
	}
}

type settingsSet struct {
	adminclient.OneNode
	cmdutil.JSONFlag
	Name  string `arg:"" help:"Name of the setting, as listed by holdfast settings get."`
	Value string `arg:"" help:"New value. Separate list items with commas, give a file path for sns-ca, or pass an empty string to clear the setting."`

	DryRun bool `env:"-" help:"With access enforce, list what would stop working without changing anything."`
}

func (c *settingsSet) Run(out *cmdutil.Console, parsed *kong.Context) error {
	switch {
	case c.DryRun && !c.enforcesAccess():
		return cmdutil.UsageError("--dry-run is only supported for: holdfast settings set access enforce")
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
	target := adminclient.URL(c.Admin) + "/settings/" + url.PathEscape(c.Name)
	if err := adminclient.Call(out.Ctx, http.MethodPut, target, strings.NewReader(value), adminclient.SettingTimeout, &settings); err != nil {
		return c.explain(out, err)
	}
	for _, warning := range cmdutil.FunctionLimitWarnings(c.Name, settings) {
		_, _ = fmt.Fprintln(out.Stderr, "warning:", warning)
	}
	noteOverrides(out, settings, c.Name)
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, settings)
	}
	_, err = fmt.Fprintf(out.Stdout, "%s is %s\n", c.Name, settings[c.Name])
	return err
}

// explain replaces the node's error for an unknown setting with one that suggests a name.
func (c *settingsSet) explain(out *cmdutil.Console, err error) error {
	if !adminclient.HasStatus(err, http.StatusBadRequest) || !strings.HasSuffix(err.Error(), "no such setting") {
		return err
	}
	settings, readErr := adminclient.ReadSettings(out, c.Admin, adminclient.StaleFlag{})
	if _, listed := settings[c.Name]; readErr != nil || listed {
		return err
	}
	return unknownSetting(c.Name, settings)
}

// unknownSetting suggests the settings whose names are at most one typo away or, failing that, contain the given name.
func unknownSetting(name string, settings map[string]string) error {
	plain := strings.NewReplacer("-", "", "_", "").Replace
	typed := plain(strings.ToLower(name))
	var similar, containing []string
	for _, known := range slices.Sorted(maps.Keys(settings)) {
		if text := plain(known); text == typed || typo.Of(text, typed) {
			similar = append(similar, strconv.Quote(known))
		} else if strings.Contains(text, typed) {
			containing = append(containing, strconv.Quote(known))
		}
	}
	if similar == nil && len(containing) <= maxSuggestions {
		similar = containing
	}
	if similar == nil {
		return fmt.Errorf("unknown setting %q: holdfast settings get lists all settings", name)
	}
	return fmt.Errorf("unknown setting %q; did you mean %s?", name, strings.Join(similar, " or "))
}

// proposedValue parses the value like the serve flag of the same name, and returns it in canonical form. That form goes
// into the Raft log, because nodes of every version interpret it the same way.
func (c *settingsSet) proposedValue(app *kong.Application) (string, error) {
	flag := servecmd.ServeFlag(app, c.Name)
	if flag == nil {
		return c.Value, nil
	}
	text, err := cmdutil.Normalize(flag, c.Value)
	if err != nil {
		return "", fmt.Errorf("setting %s: %w", c.Name, err)
	}
	return servecmd.SettingValue(c.Name, text)
}

type settingsReseal struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

func (c *settingsReseal) Run(out *cmdutil.Console) error {
	var done admin.Resealed
	if err := adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/settings/reseal", nil, adminclient.SettingTimeout, &done); err != nil {
		return err
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, done)
	}
	_, err := fmt.Fprintf(out.Stdout, "all secrets are encrypted with master key %s; re-encrypted: %d\n", done.SealedUnder, done.Moved)
	return err
}
