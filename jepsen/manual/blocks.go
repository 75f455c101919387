package manual

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// block is a fenced code block of shell commands.
type block struct {
	line    int // line number of the opening fence
	script  string
	section string // nearest level-two heading above the block
}

// commandBlocks returns the command blocks of a page, including blocks indented in lists.
func commandBlocks(markdown string) ([]block, error) {
	var (
		blocks                    []block
		open                      *block
		indent, language, section string
	)
	for i, line := range strings.Split(markdown, "\n") {
		before, after, found := strings.Cut(line, "```")
		fence := found && strings.TrimSpace(before) == ""
		switch {
		case fence && open == nil:
			open, indent, language = &block{line: i + 1, section: section}, before, strings.TrimSpace(after)
		case fence:
			if slices.Contains([]string{"", "sh", "bash", "shell", "console"}, language) {
				blocks = append(blocks, *open)
			}
			open = nil
		case open != nil:
			open.script += strings.TrimPrefix(line, indent) + "\n"
		case strings.HasPrefix(line, "## "):
			section = strings.TrimPrefix(line, "## ")
		}
	}
	if open != nil {
		return nil, fmt.Errorf("the fence of line %d is not closed", open.line)
	}
	return blocks, nil
}

var (
	serveCommand = regexp.MustCompile(`(?m)^holdfast serve\b(.*\\\n)*.*`)
	ampersand    = regexp.MustCompile(`\s&\s*(#.*)?$`)
)

// cutServe splits a script around its first `holdfast serve` command. serve is empty if there is none.
func cutServe(script string) (before, serve, after string) {
	at := serveCommand.FindStringIndex(script)
	if at == nil {
		return script, "", ""
	}
	return script[:at[0]], ampersand.ReplaceAllString(script[at[0]:at[1]], ""), script[at[1]:]
}
