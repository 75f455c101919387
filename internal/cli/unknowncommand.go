package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// commandSynonyms maps a command to the words that users are likely to type instead of its name.
var commandSynonyms = map[string][]string{
	"serve":           {"start", "run", "server", "up"},
	"status":          {"health", "info", "stats", "cluster", "node"},
	"console":         {"ui", "web", "dashboard", "login"},
	"doctor":          {"check", "diagnose", "findings"},
	"settings":        {"config", "configure"},
	"queue":           {"sqs", "message", "messages"},
	"queue redrive":   {"dlq"},
	"topic":           {"sns", "subscription"},
	"user":            {"iam"},
	"member":          {"cluster", "node", "nodes", "peer", "peers"},
	"member add":      {"join"},
	"member remove":   {"leave"},
	"drain":           {"stop", "shutdown", "restart"},
	"snapshot":        {"backup", "backups"},
	"snapshot save":   {"backup", "dump"},
	"cert":            {"tls", "certificate", "certificates"},
	"recover":         {"recovery", "repair"},
	"wal verify":      {"fsck"},
	"snapshot verify": {"check"},
}

// explainUnknownCommand returns an error that suggests the right command if args name an unknown command. It returns
// nil if the command exists or there is nothing to suggest.
func explainUnknownCommand(app *kong.Application, args []string) error {
	if len(args) > 0 && (args[0] == "--help" || args[0] == "--help-all") {
		args = args[1:]
	}
	node := app.Node
	for _, word := range args {
		if strings.HasPrefix(word, "-") || len(node.Children) == 0 {
			return nil
		}
		i := slices.IndexFunc(node.Children, func(child *kong.Node) bool { return child.Name == word })
		if i >= 0 {
			node = node.Children[i]
			continue
		}
		if node != app.Node {
			return fmt.Errorf("unknown command %q: %s has the commands %s", word, node.FullPath(), strings.Join(commandNames(node), ", "))
		}
		if matches := commandsFor(node, strings.ToLower(word)); len(matches) > 0 {
			return fmt.Errorf("unknown command %q; try:\n%s", word, strings.Join(matches, "\n"))
		}
		return nil // kong suggests a similar spelling
	}
	return nil
}

func commandNames(node *kong.Node) (names []string) {
	for _, child := range node.Children {
		if !child.Hidden {
			names = append(names, child.Name)
		}
	}
	return names
}

// commandsFor returns a line for each command below node that has word as its name or as a synonym.
func commandsFor(node *kong.Node, word string) (lines []string) {
	for _, child := range node.Children {
		path := strings.TrimPrefix(child.FullPath(), "holdfast ")
		if !child.Hidden && (child.Name == word || slices.Contains(commandSynonyms[path], word)) {
			lines = append(lines, fmt.Sprintf("  %-34s # %s", child.FullPath()+" --help", child.Help))
		}
		lines = append(lines, commandsFor(child, word)...)
	}
	return lines
}
