package servecmd

import (
	"os"
	"slices"

	"github.com/alecthomas/kong"
)

// flagSource identifies where a flag's value came from.
type flagSource string

const (
	fromCommandLine flagSource = "the command line"
	fromEnvironment flagSource = "the environment"
	fromFile        flagSource = "the config file"
	fromDefault     flagSource = "the default"
)

func (f *serveFlags) sourceOf(parsed *kong.Context, name string) flagSource {
	flag := ServeFlag(parsed.Model, name)
	switch _, inEnvironment := os.LookupEnv(flag.Envs[0]); {
	case slices.ContainsFunc(parsed.Path, func(p *kong.Path) bool { return p.Flag == flag && !p.Resolved }):
		return fromCommandLine
	case inEnvironment && !isSetForClients(parsed.Model, flag):
		return fromEnvironment
	case slices.ContainsFunc(f.file.entries, func(e configEntry) bool { return e.key == name }):
		return fromFile
	}
	return fromDefault
}

// givenFlags returns the names of the flags that the command line, the environment or the config file sets.
func (f *serveFlags) givenFlags(parsed *kong.Context) (names []string) {
	for _, flag := range parsed.Selected().Flags {
		if len(flag.Envs) > 0 && f.sourceOf(parsed, flag.Name) != fromDefault {
			names = append(names, flag.Name)
		}
	}
	return names
}
