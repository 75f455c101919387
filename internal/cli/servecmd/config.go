package servecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
)

// configFlag names the config file.
type configFlag string

// BeforeResolve is kong's hook for loading the file. If the environment names it,
// that happens for every command, so that status finds the admin port there.
func (configFlag) BeforeResolve(ctx *kong.Context, trace *kong.Path, file *ConfigFile) error {
	file.path = fmt.Sprint(ctx.FlagValue(trace.Flag))
	if file.path == "" {
		return errors.New("--config is empty: specify a file")
	}
	data, err := os.ReadFile(kong.ExpandPath(file.path))
	if err != nil {
		return fmt.Errorf("read config file: %w", err)
	}
	if file.entries, file.ignored, err = parseConfig(data); err == nil {
		err = file.checkKeys(ctx.Model)
	}
	if err != nil {
		return fmt.Errorf("read config file %s: %w", file.path, err)
	}
	ctx.AddResolver(kong.ResolverFunc(file.resolve))
	return nil
}

// ConfigFile resolves flags from a file. The zero value stands for no file.
type ConfigFile struct {
	path    string
	entries []configEntry
	ignored []string // the places of what follows the first document
}

// configEntry is a key of the file, which is the name of a flag.
type configEntry struct {
	key, text string
	line      int
	used      bool // neither the command line nor the environment beats it
}

// checkKeys refuses a key that is no flag of serve: it is a mistake, not
// something to pass over.
func (f *ConfigFile) checkKeys(app *kong.Application) error {
	known := func(key string) bool { return key != "config" && ServeFlag(app, key) != nil }
	for _, entry := range f.entries {
		if known(entry.key) {
			continue
		}
		hint := "; keys are the flag names of holdfast serve"
		if meant := strings.ToLower(strings.ReplaceAll(strings.Trim(entry.key, "- "), "_", "-")); known(meant) {
			hint = fmt.Sprintf("; did you mean %q?", meant)
		}
		return fmt.Errorf("line %d: unknown key %q%s", entry.line, entry.key, hint)
	}
	return nil
}

// ServeFlag finds a flag of serve by its name; nil if there is none.
func ServeFlag(app *kong.Application, name string) *kong.Flag {
	for _, command := range app.Children {
		for _, flag := range command.Flags {
			if command.Name == "serve" && flag.Name == name {
				return flag
			}
		}
	}
	return nil
}

// resolve gives a flag its value. kong asks only for flags that are not on the
// command line, but would let a file override the environment.
func (f *ConfigFile) resolve(ctx *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	for _, name := range flag.Envs {
		if _, set := os.LookupEnv(name); set && !isSetForClients(ctx.Model, flag) {
			return nil, nil
		}
	}
	for i, entry := range f.entries {
		if entry.key == flag.Name {
			f.entries[i].used = true
			return entry.text, nil
		}
	}
	return nil, nil
}

// flagMention is how errors name a flag. Those of kong tell it in no other way.
var flagMention = regexp.MustCompile(`(?:--|setting )([a-z][a-z0-9-]*)`)

// Locate adds a place in the file to an error about a flag whose value is from there, or the
// variable that has emptied it.
func (f *ConfigFile) Locate(err error) error {
	for _, mention := range flagMention.FindAllStringSubmatch(err.Error(), -1) {
		variable := cmdutil.EnvPrefix + "_" + strings.ToUpper(strings.ReplaceAll(mention[1], "-", "_"))
		if value, set := os.LookupEnv(variable); set && value == "" {
			return fmt.Errorf("%w (%s is set to an empty value)", err, variable)
		}
		for _, entry := range f.entries {
			if entry.used && entry.key == mention[1] {
				return fmt.Errorf("%w (from %s, line %d, key %s)", err, f.path, entry.line, entry.key)
			}
		}
	}
	return err
}

// tellDoubts warns of configuration that is accepted, but may not do what was meant.
func (f *serveFlags) tellDoubts(parsed *kong.Context, log *slog.Logger) {
	tellUnknown(parsed.Model, log)
	if f.file.path != "" && len(f.file.entries) == 0 {
		log.Warn("config file contains no keys", "file", f.file.path)
	}
	for _, place := range f.file.ignored {
		log.Warn("only the first YAML document of the config file is read; remove the --- separator to use the rest",
			"file", f.file.path, "ignored", place)
	}
	for _, flag := range parsed.Flags() {
		if flag.Tag.Type != cmdutil.PathType {
			continue
		}
		path := flag.Target.String()
		if doubt := cmdutil.PathDoubt(path); doubt != "" {
			log.Warn("path is used literally and may be a mistake", "err", f.file.Locate(fmt.Errorf("--%s %q: %s", flag.Name, path, doubt)))
		}
	}
}
