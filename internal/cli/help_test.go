package cli

import (
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/servecmd"
)

func TestHelpDescribesEverydayCommandsAndNamesTheOthers(t *testing.T) {
	parser, _ := newTestParser(t)
	names, short, all := commandNames(parser.Model.Node), command(t, 0, "--help"), command(t, 0, "--help-all")
	if !slices.Equal(names[:len(everydayCommands)], everydayCommands) {
		t.Errorf("got the commands %v, want %v first", names, everydayCommands)
	}
	for _, name := range names {
		wantMentioned(t, short, " "+name)
		wantMentioned(t, all, "\n  "+name+"  ")
		if got, want := strings.Contains(short, "\n  "+name+"  "), slices.Contains(everydayCommands, name); got != want {
			t.Errorf("--help describes %s: got %v, want %v", name, got, want)
		}
	}
}

func TestHelpAllDescribesEveryFlagOfServe(t *testing.T) {
	parser, _ := newTestParser(t)
	short, all := command(t, 0, "serve", "--help"), command(t, 0, "serve", "--help-all")
	for _, name := range everydayServeFlags {
		if servecmd.ServeFlag(parser.Model, name) == nil {
			t.Errorf("serve has no flag --%s", name)
		}
	}
	for _, flag := range parser.Model.Children[0].Flags {
		entry := "  " + flag.String()
		if got, want := strings.Contains(short, entry), slices.Contains(everydayServeFlags, flag.Name); got != want || !strings.Contains(all, entry) {
			t.Errorf("--%s: got %v for --help, want %v, and an entry in --help-all", flag.Name, got, want)
		}
	}
	if got, want := command(t, 0, "queue", "peek", "--help-all"), command(t, 0, "queue", "peek", "--help"); got != want {
		t.Errorf("got %s, want the same as for --help", got)
	}
}
