package cli

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"holdfast.internal/internal/cli/cmdutil"
)

// manPage is a page in the language of man(7). Its methods take plain text.
type manPage struct {
	name, section string
	lines         []string
	afterHeading  bool // where a paragraph begins by itself
}

func newManPage(name, section, summary string) *manPage {
	p := &manPage{name: name, section: section}
	p.heading("NAME")
	p.text(name + " - " + strings.TrimSuffix(summary, "."))
	return p
}

// source is the whole page. It is neither hyphenated nor justified, which would tear flags apart.
func (p *manPage) source(date time.Time) []byte {
	return fmt.Appendf(nil, ".TH %s %s %s \"Holdfast %s\" \"Holdfast Manual\"\n.nh\n.ad l\n%s\n",
		strings.ToUpper(p.name), p.section, date.UTC().Format(time.DateOnly), roffEscape(cmdutil.BuildVersion()), strings.Join(p.lines, "\n"))
}

func (p *manPage) add(lines ...string) { p.lines, p.afterHeading = append(p.lines, lines...), false }

func (p *manPage) heading(title string) {
	p.add(".SH " + roffEscape(title))
	p.afterHeading = true
}

func (p *manPage) subheading(title string) {
	p.add(".SS " + roffEscape(title))
	p.afterHeading = true
}

// text adds paragraphs. An indented one is an example, which keeps its lines.
func (p *manPage) text(text string) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		if !p.afterHeading {
			p.add(".PP")
		}
		if strings.IndexFunc(paragraph, unicode.IsSpace) != 0 {
			p.fill(paragraph)
			continue
		}
		p.add(".RS", ".nf")
		for line := range strings.Lines(paragraph) {
			p.add(roffEscape(strings.TrimSpace(line)))
		}
		p.add(".fi", ".RE")
	}
}

func (p *manPage) item(term, description string) {
	p.add(".TP", ".B "+roffEscape(term))
	p.fill(description)
}

// fill adds running text in lines as short as mandoc wants them.
func (p *manPage) fill(text string) {
	const width = 78
	line := ""
	for word := range strings.FieldsSeq(text) {
		if word = roffEscape(word); line != "" && len(line)+len(word) >= width {
			p.add(line)
			line = ""
		}
		line = strings.TrimSpace(line + " " + word)
	}
	if line != "" {
		p.add(line)
	}
}

// roffNames are for the characters that roff would obey, or replace with typographic ones.
var roffNames = map[rune]string{'\\': `\e`, '-': `\-`, '"': `\(dq`, '\'': `\(aq`, '`': `\(ga`, '~': `\(ti`, '^': `\(ha`}

func roffEscape(text string) string {
	var escaped strings.Builder
	if strings.HasPrefix(text, ".") {
		escaped.WriteString(`\&`)
	}
	for _, r := range text {
		switch {
		case roffNames[r] != "":
			escaped.WriteString(roffNames[r])
		case r > unicode.MaxASCII:
			fmt.Fprintf(&escaped, `\[u%04X]`, r)
		default:
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}
