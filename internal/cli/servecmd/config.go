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
	"holdfast.internal/internal/lib/yamlfile"
)

// configFlag is the type of --config, the path of the config file.
type configFlag string

// BeforeResolve is the kong hook that loads the config file. If the path comes from the environment, the file is loaded
// for every command, so that commands such as status can read the admin address from it.
func (configFlag) BeforeResolve(ctx *kong.Context, trace *kong.Path, file *ConfigFile) error {
	file.path = fmt.Sprint(ctx.FlagValue(trace.Flag))
	if file.path == "" {
		return errors.New("--config is empty: specify a file")
	}
	data, err := os.ReadFile(kong.ExpandPath(file.path))
	if err != nil {
		return fmt.Errorf("read config file: %w", err)
	}
	if err = file.parse(data); err == nil {
		err = file.checkKeys(ctx.Model)
	}
	if err != nil {
		return fmt.Errorf("read config file %s: %w", file.path, file.document.Explain(err))
	}
	ctx.AddResolver(kong.ResolverFunc(file.resolve))
	return nil
}

// ConfigFile supplies flag values from a config file. The zero value means that there is no file.
type ConfigFile struct {
	path     string
	document yamlfile.Document
	entries  []configEntry
	ignored  []string // locations of ignored content after the first YAML document
}

// configEntry is one key and value of the config file. The key is a flag name.
type configEntry struct {
	key, text string
	line      int
	used      bool // the value is in effect: neither the command line nor the environment overrides it
}

// checkKeys returns an error for a key that is not a flag of serve, so that a typo is not silently ignored.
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

// ServeFlag returns the flag of holdfast serve with the given name, or nil if there is none.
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

// resolve returns a flag's value from the config file. Kong calls it only for flags that are not on the command line,
// but would let the file override the environment, so resolve checks the environment itself.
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

// flagMention extracts a flag name from an error message, because kong's errors expose the flag in no other way.
var flagMention = regexp.MustCompile(`(?:--|setting )([a-z][a-z0-9-]*)`)

// Locate annotates an error about a flag with the origin of its value: the line in the config file, or the environment
// variable that set it to an empty value.
func (f *ConfigFile) Locate(err error) error {
	for _, mention := range flagMention.FindAllStringSubmatch(err.Error(), -1) {
		variable := cmdutil.EnvPrefix + "_" + strings.ToUpper(strings.ReplaceAll(mention[1], "-", "_"))
		if value, set := os.LookupEnv(variable); set && value == "" {
			return fmt.Errorf("%w (%s is set to an empty value)", err, variable)
		}
		for _, entry := range f.entries {
			if entry.used && entry.key == mention[1] {
				return f.document.Explain(fmt.Errorf("%w (from %s, line %d, key %s)", err, f.path, entry.line, entry.key))
			}
		}
	}
	return err
}

// tellDoubts logs warnings about configuration that is valid but probably not what the user intended.
func (f *serveFlags) tellDoubts(parsed *kong.Context, log *slog.Logger) {
	tellUnknown(parsed.Model, log)
	if f.file.path != "" && len(f.file.entries) == 0 {
		log.Warn("config file contains no keys", "file", f.file.path)
	}
	for _, warning := range f.file.document.Warnings {
		log.Warn("config file may not be read as intended", "file", f.file.path, "reason", warning.String())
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
