// Package jsonscan reads JSON token by token. State machines use it instead of encoding/json: what it
// accepts does not change with the Go version, and its errors are those of the parser that AWS uses.
package jsonscan

import (
	"strings"
	"unicode/utf8"
)

// MaxDepth is how deep objects and arrays may lie in each other, in policies
// and in bodies (the limit of the JSON parser that AWS uses).
const MaxDepth = 1000

// Kind says what a JSON token is.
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

// Token is one JSON token: text[From:To], for strings and names without their
// quotes and still escaped.
type Token struct {
	Kind     Kind
	From, To int
}

// Start is the offset of the token, its opening quote included.
func (t Token) Start() int {
	if t.Kind == String || t.Kind == Name {
		return t.From - 1
	}
	return t.From
}

// End is the offset behind the token, its closing quote included.
func (t Token) End() int {
	if t.Kind == String || t.Kind == Name {
		return t.To + 1
	}
	return t.To
}

// IsScalar reports whether the token is a value that holds no others.
func (t Token) IsScalar() bool { return t.Kind >= String }

// Error says what is wrong with a JSON text, as the parser that AWS uses
// tells faults apart, and at which offset.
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
	aFirstValue              // of an array, which may also end
	aFirstName               // of an object, which may also end
	aCommaOrEnd              // of the array or object that is open
	aColon                   // behind a name
	nothingElse              // the text is over
	aNameOnly                // behind a comma
	aValueOfList             // behind a comma
)

// Scanner reads the tokens of a JSON text one by one.
type Scanner struct {
	text    string
	at      int
	expects expectation
	inside  []Kind // ObjectStart or ArrayStart for each that is open
}

// New returns a scanner at the beginning of a text.
func New(text string) Scanner { return Scanner{text: text} }

// Depth is how many objects and arrays are open.
func (s *Scanner) Depth() int { return len(s.inside) }

// Next returns the next token; EndOfText comes behind the only value.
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

// Value reads one value of a text that is known to be JSON, and returns it as it is;
// empty at the end of an array.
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

// SkipToEnd goes past the end of the innermost open object or array, and returns the offset there. It is
// several times as fast as reading the tokens, because it takes the text to be valid.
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

// trailing refuses what follows the value that a text is.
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

// end is what the end of the text means here.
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

// valueDone is called behind each value.
func (s *Scanner) valueDone() {
	s.expects = aCommaOrEnd
	if len(s.inside) == 0 {
		s.expects = nothingElse
	}
}

// quoted reads a string, which starts here, and checks its escapes.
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

// escape checks the escape whose backslash is at offset i, and returns how many
// bytes it has beside the backslash.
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

// number reads a number, which starts here.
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

// digits counts the digits from an offset on.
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

// unexpected refuses the character at an offset: it and its code are the arguments.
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

// Unquote returns the characters of a string token. It allocates only if there
// are escapes.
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

// escapedRune reads what follows a \u, another escape included if the two are a
// pair of surrogates. A surrogate alone is no character.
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

// Position gives the line and the column, both from one, of an offset in a
// text. Characters outside the basic plane count as two columns.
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
