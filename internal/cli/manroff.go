package cli

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"holdfast.internal/internal/cli/cmdutil"
)

// manPage builds a page in man(7) markup. Its methods take plain text and escape it.
type manPage struct {
	name, section string
	lines         []string
	afterHeading  bool // the last line is a heading, so the next paragraph needs no .PP
}

func newManPage(name, section, summary string) *manPage {
	p := &manPage{name: name, section: section}
	p.heading("NAME")
	p.text(name + " - " + strings.TrimSuffix(summary, "."))
	return p
}

// source returns the page's roff source. Hyphenation and justification are off because they would split flag names.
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

// text adds paragraphs separated by blank lines. An indented paragraph is an example and keeps its line breaks.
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

// fill adds running text, wrapped to the source line length that mandoc expects.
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

// roffNames holds escapes for the characters that roff would interpret or replace with typographic variants.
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
