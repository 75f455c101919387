package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// printedCommand matches a command that a message tells the user to run, up to the end of its quotes or its sentence.
var printedCommand = regexp.MustCompile("(?:[rR]un:? |with: |\"  |\"`)`?holdfast ([a-z][^`\"<,;:()\\\\\n]*)(\" ?\\+)?")

// Messages may only tell the user to run commands that exist, with valid flags and all required arguments.
func TestPrintedCommandsAreComplete(t *testing.T) {
	parser, _ := newTestParser(t)
	root, checked := os.DirFS("../.."), 0
	for _, dir := range []string{"cluster", "cmd", "export", "httpapi", "internal", "trouble"} {
		err := fs.WalkDir(root, dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(root, path)
			for _, match := range printedCommand.FindAllStringSubmatch(regexp.MustCompile(`(?m)^\s*//.*`).ReplaceAllString(string(source), ""), -1) {
				text, _, _ := strings.Cut(match[1], ". ")
				words := strings.Fields(strings.TrimSuffix(text, "."))
				if match[2] != "" { // the source appends an argument
					words = append(words, "%s")
				}
				if checked++; !isComplete(parser.Model.Node, words) {
					t.Errorf("%s prints a command that does not work: holdfast %s", path, text)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if checked < 5 {
		t.Errorf("found only %d printed commands", checked)
	}
}

func isComplete(node *kong.Node, words []string) bool {
	for len(words) > 0 {
		i := slices.IndexFunc(node.Children, func(child *kong.Node) bool { return child.Name == words[0] })
		if i < 0 {
			break
		}
		node, words = node.Children[i], words[1:]
	}
	if node.DefaultCmd != nil {
		node = node.DefaultCmd
	}
	if len(node.Children) > 0 {
		return len(words) > 0 && (words[0] == "%s" || words[0] == "--help")
	}
	for _, word := range words {
		name, isFlag := strings.CutPrefix(strings.TrimSuffix(word, "%s"), "--")
		if isFlag && name != "help" && !slices.ContainsFunc(node.Flags, func(flag *kong.Flag) bool { return flag.Name == name }) {
			return false
		}
	}
	return len(node.Positional) <= len(words) || !node.Positional[len(words)].Required
}
