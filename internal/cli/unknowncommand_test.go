package cli

import (
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestUnknownCommandsLeadToTheRightOne(t *testing.T) {
	for line, want := range map[string]string{
		"backup":                 "holdfast snapshot save --help",
		"backup today.backup":    "holdfast snapshot save --help",
		"help backup":            "holdfast snapshot --help",
		"Backup --help":          "holdfast snapshot --help",
		"restore today.backup":   "holdfast snapshot restore --help",
		"start --data d":         "holdfast serve --help",
		"redrive orders":         "holdfast topic redrive --help",
		"join n2=10.0.0.2:4568":  "holdfast member add --help",
		"snapshot create backup": "save, verify, restore",
		"stauts":                 `"status"`,
	} {
		testenv.Contains(t, command(t, cmdutil.ExitUsage, strings.Fields(line)...), want)
	}
}

func TestSynonymsLeadToCommandsAndAreNone(t *testing.T) {
	parser, _ := newTestParser(t)
	for path, words := range commandSynonyms {
		for _, word := range words {
			lines := strings.Join(commandsFor(parser.Model.Node, word), "\n")
			if !strings.Contains(lines, "holdfast "+path+" --help") || slices.Contains(commandNames(parser.Model.Node), word) {
				t.Errorf("%q does not lead to %q: got %q", word, path, lines)
			}
		}
	}
}
