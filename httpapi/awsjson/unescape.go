package awsjson

import (
	"bytes"
	"unicode/utf16"
	"unicode/utf8"
)

// unescape decodes the escape sequence at the current position and appends the result to d.scratch. It may go on to
// decode some of the text that follows. A lone surrogate is encoded as three bytes, which are not valid UTF-8.
func (d *Document) unescape() error {
	if d.at+1 >= len(d.data) {
		return errSyntax
	}
	letter := d.data[d.at+1]
	d.at += 2
	if letter == 'u' {
		return d.unescapeUnicode()
	}
	c := unescapedBytes[letter]
	if c == 0 {
		return errSyntax
	}
	var rest []byte
	d.scratch, rest = unescapeBlocks(append(d.scratch, c), d.data[d.at:])
	d.at = len(d.data) - len(rest)
	return nil
}

func (d *Document) unescapeUnicode() error {
	r, ok := d.hex4()
	if !ok {
		return errSyntax
	}
	if utf16.IsSurrogate(r) {
		whole, ok := d.pair(r)
		if !ok {
			d.scratch = append(d.scratch, 0xED, 0x80|byte(r>>6)&0x3F, 0x80|byte(r)&0x3F)
			return nil
		}
		r = whole
	}
	d.scratch = utf8.AppendRune(d.scratch, r)
	return nil
}

// pair consumes the low surrogate that follows high, if there is one, and returns the combined rune.
func (d *Document) pair(high rune) (rune, bool) {
	from := d.at
	if bytes.HasPrefix(d.data[from:], []byte(`\u`)) {
		d.at += 2
		low, ok := d.hex4()
		if r := utf16.DecodeRune(high, low); ok && r != utf8.RuneError {
			return r, true
		}
	}
	d.at = from
	return 0, false
}

// hex4 reads four hexadecimal digits.
func (d *Document) hex4() (rune, bool) {
	if len(d.data)-d.at < 4 {
		return 0, false
	}
	var r rune
	for _, c := range d.data[d.at : d.at+4] {
		switch {
		case '0' <= c && c <= '9':
			c -= '0'
		case 'a' <= c && c <= 'f':
			c -= 'a' - 10
		case 'A' <= c && c <= 'F':
			c -= 'A' - 10
		default:
			return 0, false
		}
		r = r<<4 | rune(c)
	}
	d.at += 4
	return r, true
}
