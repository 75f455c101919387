package yamlfile

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// wideEncodings are tried in this order, because UTF-32 also passes for UTF-16.
var wideEncodings = []encoding.Encoding{
	utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM), utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM),
	unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
}

const byteOrderMark = "\ufeff"

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Text converts a text file from UTF-16 or UTF-32 to UTF-8, and removes its byte order mark. Other bytes are unchanged.
// As in the YAML specification, a file without that mark must start with an ASCII character to be recognized.
func Text(data []byte) string {
	text := string(data)
	if bytes.IndexByte(data, 0) >= 0 {
		for _, e := range wideEncodings {
			if decoded, ok := decodeAs(e, text); ok {
				text = decoded
				break
			}
		}
	}
	return strings.TrimLeft(text, byteOrderMark)
}

func decodeAs(e encoding.Encoding, encoded string) (text string, ok bool) {
	text, err := e.NewDecoder().String(encoded)
	if err != nil || text[0] >= utf8.RuneSelf && !strings.HasPrefix(text, byteOrderMark) {
		return "", false
	}
	again, err := e.NewEncoder().String(text) // the decoder replaces invalid input instead of failing
	return text, err == nil && again == encoded
}

// CheckEncoding returns the first place where a file is not Unicode, or nil.
func CheckEncoding(data []byte) *Problem {
	text := lineEnds.Replace(Text(data))
	for offset, r := range text {
		if r == utf8.RuneError && !strings.HasPrefix(text[offset:], "\ufffd") {
			return unreadableAt(text, offset)
		}
	}
	return nil
}

func unreadableAt(text string, offset int) *Problem {
	return &Problem{
		lineAt(text, offset),
		fmt.Sprintf("byte %#02x is not printable UTF-8; if the file is in Windows-1252 or another encoding, save the file as UTF-8", text[offset]),
	}
}

func lineAt(text string, offset int) int { return 1 + strings.Count(text[:offset], "\n") }
