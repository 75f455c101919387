// Package jsonscan reads JSON token by token. State machines use it instead of encoding/json: what it
// accepts does not change with the Go version, and its errors are those of the parser that AWS uses.
package jsonscan

import (
	"strings"
	"unicode/utf8"
)

// MaxDepth is the nesting limit for objects and arrays in policies and bodies, as in AWS's JSON parser.
const MaxDepth = 1000

// Kind is the type of a JSON token.
type Kind byte

// The kinds of tokens.
const (
	EndOfText Kind = iota
	ObjectStart
	ObjectEnd
	ArrayStart
	ArrayEnd
	Name
	String
	Number
	True
	False
	Null
)

// Token is one JSON token, text[From:To]. For strings and names, the range excludes the quotes and is still escaped.
type Token struct {
	Kind     Kind
	From, To int
}

// Start returns the offset of the token, including its opening quote.
func (t Token) Start() int {
	if t.Kind == String || t.Kind == Name {
		return t.From - 1
	}
	return t.From
}

// End returns the offset just past the token, including its closing quote.
func (t Token) End() int {
	if t.Kind == String || t.Kind == Name {
		return t.To + 1
	}
	return t.To
}

// IsScalar reports whether the token is a string, number, boolean or null.
func (t Token) IsScalar() bool { return t.Kind >= String }

// Error is a JSON syntax error and its offset. The reasons match the cases that AWS's parser distinguishes.
type Error struct {
	Reason string
	Args   []any
	Offset int
}

func badSyntax(at int, reason string, args ...any) *Error {
	return &Error{Reason: reason, Args: args, Offset: at}
}

// expectation is what may come next in a JSON text.
type expectation byte

const (
	aValue       expectation = iota
	aFirstValue              // an array's first value, or its end
	aFirstName               // an object's first name, or its end
	aCommaOrEnd              // a comma, or the end of the open array or object
	aColon                   // the colon after a name
	nothingElse              // the end of the text
	aNameOnly                // a name, after a comma in an object
	aValueOfList             // a value, after a comma in an array
)

// Scanner reads the tokens of a JSON text one by one.
type Scanner struct {
	text    string
	at      int
	expects expectation
	inside  []Kind // stack of open containers, each ObjectStart or ArrayStart
}

// New returns a scanner at the beginning of a text.
func New(text string) Scanner { return Scanner{text: text} }

// Depth returns the number of open objects and arrays.
func (s *Scanner) Depth() int { return len(s.inside) }

// Next returns the next token, or EndOfText after the top-level value.
func (s *Scanner) Next() (Token, *Error) {
	s.skipSpace()
	if s.at >= len(s.text) {
		return s.end()
	}
	c := s.text[s.at]
	switch s.expects {
	case aFirstName, aNameOnly:
		return s.name(c)
	case aColon:
		if c != ':' {
			return Token{}, s.unexpected(s.at, ReasonJSONNoColon)
		}
		s.at++
		s.expects = aValue
		return s.Next()
	case aCommaOrEnd:
		return s.separator(c)
	case aFirstValue:
		if c == ']' {
			return s.close(ArrayEnd)
		}
	case nothingElse:
		return s.trailing(c)
	case aValue, aValueOfList:
	}
	return s.value(c)
}

// Value returns the raw text of the next value, or "" at the end of an array. The text must be valid JSON.
func (s *Scanner) Value() string {
	depth := s.Depth()
	t, _ := s.Next()
	if s.Depth() < depth {
		return ""
	}
	from := t.Start()
	for s.Depth() > depth {
		t, _ = s.Next()
	}
	return s.text[from:t.End()]
}

// SkipToEnd advances past the end of the innermost open object or array, and returns the new offset. It assumes valid
// JSON, which makes it several times as fast as reading the tokens.
func (s *Scanner) SkipToEnd() int {
	text, i := s.text, s.at
	for depth := 1; depth > 0 && i < len(text); i++ {
		switch text[i] {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		}
	}
	s.at, s.inside = min(i, len(text)), s.inside[:len(s.inside)-1]
	s.valueDone()
	return s.at
}

// trailing returns the error for text that follows the top-level value.
func (s *Scanner) trailing(c byte) (Token, *Error) {
	at := s.at
	if _, err := s.value(c); err != nil {
		return Token{}, err
	}
	return Token{}, badSyntax(at, ReasonJSONTrailing)
}

func (s *Scanner) skipSpace() {
	for s.at < len(s.text) {
		switch s.text[s.at] {
		case ' ', '\t', '\n', '\r':
			s.at++
		default:
			return
		}
	}
}

// end handles the end of the input, which is an error if an object or array is still open.
func (s *Scanner) end() (Token, *Error) {
	if len(s.inside) == 0 {
		return Token{Kind: EndOfText, From: s.at, To: s.at}, nil
	}
	what := "Array"
	if s.inside[len(s.inside)-1] == ObjectStart {
		what = "Object"
	}
	return Token{}, badSyntax(s.at, ReasonJSONUnclosed, what)
}

func (s *Scanner) name(c byte) (Token, *Error) {
	if c == '}' && s.expects == aFirstName {
		return s.close(ObjectEnd)
	}
	if c != '"' {
		return Token{}, s.unexpected(s.at, ReasonJSONNoName)
	}
	t, err := s.quoted(Name)
	s.expects = aColon
	return t, err
}

func (s *Scanner) separator(c byte) (Token, *Error) {
	open := s.inside[len(s.inside)-1]
	switch {
	case c == '}' && open == ObjectStart:
		return s.close(ObjectEnd)
	case c == ']' && open == ArrayStart:
		return s.close(ArrayEnd)
	case c != ',' && open == ObjectStart:
		return Token{}, s.unexpected(s.at, ReasonJSONNoCommaInObject)
	case c != ',':
		return Token{}, s.unexpected(s.at, ReasonJSONNoCommaInArray)
	}
	s.at++
	s.expects = aValueOfList
	if open == ObjectStart {
		s.expects = aNameOnly
	}
	return s.Next()
}

func (s *Scanner) value(c byte) (Token, *Error) {
	switch {
	case c == '{':
		return s.open(ObjectStart, aFirstName)
	case c == '[':
		return s.open(ArrayStart, aFirstValue)
	case c == '"':
		t, err := s.quoted(String)
		s.valueDone()
		return t, err
	case c == '-' || c >= '0' && c <= '9':
		return s.number()
	}
	return s.word()
}

func (s *Scanner) open(kind Kind, expects expectation) (Token, *Error) {
	if len(s.inside) >= MaxDepth {
		return Token{}, badSyntax(s.at, ReasonJSONTooDeep, MaxDepth+1, MaxDepth)
	}
	s.inside = append(s.inside, kind)
	s.expects = expects
	s.at++
	return Token{Kind: kind, From: s.at - 1, To: s.at}, nil
}

func (s *Scanner) close(kind Kind) (Token, *Error) {
	s.inside = s.inside[:len(s.inside)-1]
	s.at++
	s.valueDone()
	return Token{Kind: kind, From: s.at - 1, To: s.at}, nil
}

// valueDone sets what the scanner expects after a complete value.
func (s *Scanner) valueDone() {
	s.expects = aCommaOrEnd
	if len(s.inside) == 0 {
		s.expects = nothingElse
	}
}

// quoted reads the string at the current offset and checks its escapes.
func (s *Scanner) quoted(kind Kind) (Token, *Error) {
	from := s.at + 1
	for i := from; i < len(s.text); i++ {
		switch c := s.text[i]; {
		case c == '"':
			s.at = i + 1
			return Token{Kind: kind, From: from, To: i}, nil
		case c < ' ':
			return Token{}, badSyntax(i, ReasonJSONControlCharacter, c)
		case c == '\\':
			n, err := s.escape(i)
			if err != nil {
				return Token{}, err
			}
			i += n
		}
	}
	if kind == Name {
		return Token{}, badSyntax(len(s.text), ReasonJSONEndsInName)
	}
	return Token{}, badSyntax(len(s.text), ReasonJSONEndsInString)
}

// escape checks the escape sequence whose backslash is at offset i, and returns its length without the backslash.
func (s *Scanner) escape(i int) (int, *Error) {
	if i+1 >= len(s.text) {
		return 0, badSyntax(len(s.text), ReasonJSONEndsInEscape)
	}
	c := s.text[i+1]
	if strings.IndexByte(`"\/bfnrt`, c) >= 0 {
		return 1, nil
	}
	if c != 'u' {
		return 0, s.unexpected(i+1, ReasonJSONBadEscape)
	}
	for n := 2; n < 6; n++ {
		if i+n >= len(s.text) {
			return 0, badSyntax(len(s.text), ReasonJSONEndsInEscape)
		}
		if _, ok := HexDigit(s.text[i+n]); !ok {
			return 0, s.unexpected(i+n, ReasonJSONNoHexDigit)
		}
	}
	return 5, nil
}

// HexDigit returns the value of a hexadecimal digit.
func HexDigit(c byte) (digit byte, ok bool) {
	switch {
	case c >= '0' && c <= '9':
		return c - '0', true
	case c >= 'a' && c <= 'f':
		return c - 'a' + 10, true
	case c >= 'A' && c <= 'F':
		return c - 'A' + 10, true
	}
	return 0, false
}

// number reads the number at the current offset.
func (s *Scanner) number() (Token, *Error) {
	from, i := s.at, s.at
	if s.text[i] == '-' {
		i++
	}
	digits := s.digits(i)
	if digits == 0 {
		return Token{}, s.inNumber(i, ReasonJSONNoDigit)
	}
	if digits > 1 && s.text[i] == '0' {
		return Token{}, badSyntax(i+1, ReasonJSONLeadingZero)
	}
	i += digits
	if i < len(s.text) && s.text[i] == '.' {
		if digits = s.digits(i + 1); digits == 0 {
			return Token{}, s.inNumber(i+1, ReasonJSONNoFraction)
		}
		i += 1 + digits
	}
	if i < len(s.text) && (s.text[i] == 'e' || s.text[i] == 'E') {
		i++
		if i < len(s.text) && (s.text[i] == '+' || s.text[i] == '-') {
			i++
		}
		if digits = s.digits(i); digits == 0 {
			return Token{}, s.inNumber(i, ReasonJSONNoExponent)
		}
		i += digits
	}
	s.at = i
	s.valueDone()
	return Token{Kind: Number, From: from, To: i}, nil
}

// digits returns the number of consecutive digits starting at offset from.
func (s *Scanner) digits(from int) int {
	i := from
	for i < len(s.text) && s.text[i] >= '0' && s.text[i] <= '9' {
		i++
	}
	return i - from
}

func (s *Scanner) inNumber(at int, reason string) *Error {
	if at >= len(s.text) {
		return badSyntax(at, ReasonJSONEndsInNumber)
	}
	return s.unexpected(at, reason)
}

// unexpected returns an error for the character at an offset, with the character and its code point as arguments.
func (s *Scanner) unexpected(at int, reason string) *Error {
	c, _ := utf8.DecodeRuneInString(s.text[at:])
	return badSyntax(at, reason, string(c), c)
}

// word reads true, false or null.
func (s *Scanner) word() (Token, *Error) {
	i := s.at
	for i < len(s.text) && (s.text[i] >= utf8.RuneSelf || isWordByte(s.text[i])) {
		i++
	}
	t := Token{From: s.at, To: i}
	switch word := s.text[s.at:i]; word {
	case "true":
		t.Kind = True
	case "false":
		t.Kind = False
	case "null":
		t.Kind = Null
	case "":
		return Token{}, s.unexpected(s.at, ReasonJSONNoValue)
	default:
		return Token{}, badSyntax(i, ReasonJSONUnknownToken, word)
	}
	s.at = i
	s.valueDone()
	return t, nil
}

func isWordByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '$'
}

// Unquote decodes the escapes in the text of a string token. It allocates only if there are escapes.
func Unquote(text string) string {
	first := strings.IndexByte(text, '\\')
	if first < 0 {
		return text
	}
	out := append(make([]byte, 0, len(text)), text[:first]...)
	for i := first; i < len(text); i++ {
		if text[i] != '\\' {
			out = append(out, text[i])
			continue
		}
		i++
		switch c := text[i]; c {
		case 'b':
			out = append(out, '\b')
		case 'f':
			out = append(out, '\f')
		case 'n':
			out = append(out, '\n')
		case 'r':
			out = append(out, '\r')
		case 't':
			out = append(out, '\t')
		case 'u':
			r, n := escapedRune(text[i+1:])
			out = utf8.AppendRune(out, r)
			i += n
		default:
			out = append(out, c)
		}
	}
	return string(out)
}

// escapedRune decodes the hex digits after \u, plus a second escape if the two form a surrogate pair. An unpaired
// surrogate yields utf8.RuneError.
func escapedRune(text string) (r rune, n int) {
	r = hexRune(text)
	if r < 0xD800 || r > 0xDBFF || len(text) < 10 || text[4:6] != `\u` {
		if r >= 0xD800 && r <= 0xDFFF {
			r = utf8.RuneError
		}
		return r, 4
	}
	low := hexRune(text[6:])
	if low < 0xDC00 || low > 0xDFFF {
		return utf8.RuneError, 4
	}
	return 0x10000 + (r-0xD800)<<10 + (low - 0xDC00), 10
}

func hexRune(text string) (r rune) {
	for i := range 4 {
		digit, _ := HexDigit(text[i])
		r = r<<4 + rune(digit)
	}
	return r
}

// Position returns the 1-based line and column of an offset in a text. Characters outside the Basic Multilingual Plane
// count as two columns.
func Position(text string, offset int) (line, column int) {
	line, column = 1, 1
	for i, c := range text[:offset] {
		switch {
		case c == '\n' && i > 0 && text[i-1] == '\r':
			column = 1
		case c == '\n' || c == '\r':
			line, column = line+1, 1
		case c > 0xFFFF:
			column += 2
		default:
			column++
		}
	}
	return line, column
}
