package awsjson

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

// checkEscape checks that encoding/json reads text back, and that the result is the same as without blocks.
func checkEscape(t *testing.T, text []byte, capacity int) {
	t.Helper()
	const prefix = "before"
	got := appendBytes(append(make([]byte, 0, len(prefix)+capacity), prefix...), text)
	if want := AppendString([]byte(prefix), string(text)); !bytes.Equal(got, want) {
		t.Fatalf("%q with a capacity of %d: got %s, want %s", text, capacity, got, want)
	}
	var back string
	if err := json.Unmarshal(got[len(prefix):], &back); err != nil || back != strings.ToValidUTF8(string(text), "\uFFFD") {
		t.Fatalf("%q was read back as %q, %v", text, back, err)
	}
}

// replaceSurrogates replaces the lone surrogates that the parser passes through with U+FFFD, as encoding/json does.
func replaceSurrogates(text []byte) string {
	text = bytes.Clone(text)
	for i := 0; i+2 < len(text); i++ {
		if text[i] == 0xED && text[i+1] >= 0xA0 {
			copy(text[i:], "\uFFFD")
		}
	}
	return string(text)
}

// checkUnescape checks that the parser and encoding/json agree on the string with the given contents.
func checkUnescape(t *testing.T, d *Document, contents []byte) {
	t.Helper()
	quoted := `"` + string(contents) + `"`
	var want string
	wantErr := json.Unmarshal([]byte(quoted), &want)
	request := []byte(`{"first":` + quoted + `,"second":` + quoted + `}`)
	in, err := d.Parse(request)
	defer d.Release()
	if valid := json.Valid(request) && utf8.Valid(request); (err == nil) != valid {
		if wantErr != nil && valid { // the contents close the string and add values, which may exceed a limit
			return
		}
		t.Fatalf("%q: got the error %v, want %v", contents, err, wantErr)
	}
	if err != nil || wantErr != nil {
		return
	}
	for _, name := range []string{"first", "second"} {
		if got, _ := in.Bytes(name); replaceSurrogates(got) != want {
			t.Fatalf("%q: got %q as the %s string, want %q", contents, got, name, want)
		}
	}
}

// The pieces of random texts, from common to rare. Each text uses a prefix of its list.
var (
	rawPieces = []string{
		"a", `"`, `\`, "\n", "some words", "\t", "\r", "/", "ü", "注", "😀", "\x7f", strings.Repeat("x", 2*blockSize), "\b", "\x00", "\x1f", "\xff",
	}
	escapedPieces = []string{
		"a", `\"`, `\\`, `\n`, "some words", `\t`, `\r`, `\/`, `\b`, `\f`, "n", "ü", "😀", "\x7f", strings.Repeat("x", 2*blockSize),
		`\u0022`, `\u6ce8`, `\ud83d\ude00`, `\ud83d`, `\ude00`,
	}
	invalidPieces = []string{`"`, `\`, `\q`, `\ü`, `\u12`, "\n", "\x00", "\x1f", "\\\n", "\xff"}
)

func randomText(r *rand.Rand, pieces []string) (text []byte) {
	pieces = pieces[:1+r.IntN(len(pieces))]
	for range r.IntN(2 * blockSize) {
		text = append(text, pieces[r.IntN(len(pieces))]...)
	}
	return text
}

func TestRandomStringsAgreeWithEncodingJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var d Document
	for range 3000 {
		text := randomText(r, rawPieces)
		checkEscape(t, text, r.IntN(2*len(text)+4*blockSize))
		contents := randomText(r, escapedPieces)
		checkUnescape(t, &d, contents)
		contents = append(contents, invalidPieces[r.IntN(len(invalidPieces))]...)
		checkUnescape(t, &d, append(contents, randomText(r, escapedPieces)...))
	}
}

func TestSpecialBytesOfEveryPair(t *testing.T) {
	for _, at := range []int{0, 7, blockSize - 2} {
		in := [inputSize]byte(bytes.Repeat([]byte("a"), inputSize))
		for pair := range 1 << 16 {
			in[at], in[at+1] = byte(pair), byte(pair>>8)
			var want uint64
			for i := at; i < at+2; i++ {
				if c := in[i]; c == '"' || c == '\\' || c < ' ' {
					want |= 1 << i
				}
			}
			if got := specialBytes(&in); got != want {
				t.Fatalf("%q: got %b, want %b", in, got, want)
			}
		}
	}
}

// A block begins after the first escape.
func TestEveryPieceAtEveryPositionOfABlock(t *testing.T) {
	var d Document
	for at := range blockSize + 2 {
		before, after := strings.Repeat("a", at), strings.Repeat("n", inputSize)
		dense := strings.Repeat(`\\`, at/2) + before[:at%2]
		for _, piece := range rawPieces {
			checkEscape(t, []byte("\n"+before+piece+after), 8*blockSize)
			checkEscape(t, []byte("\n"+dense+piece+after), 8*blockSize)
		}
		for _, pieces := range [][]string{escapedPieces, invalidPieces} {
			for _, piece := range pieces {
				checkUnescape(t, &d, []byte(`\n`+before+piece+after))
				checkUnescape(t, &d, []byte(`\n`+dense+piece+after))
				checkUnescape(t, &d, []byte(`\n`+before+piece))
			}
		}
	}
}

func TestBlocksStayWithinEveryCapacity(t *testing.T) {
	for capacity := range 3 * outputSize {
		checkEscape(t, bytes.Repeat([]byte(`"`), 2*inputSize), capacity)
		got, rest := unescapeBlocks(make([]byte, 0, capacity), bytes.Repeat([]byte(`a\n`), 2*blockSize))
		if whole := strings.ReplaceAll(string(got), "\n", `\n`) + string(rest); whole != strings.Repeat(`a\n`, 2*blockSize) {
			t.Fatalf("capacity %d: got %q and the rest %q", capacity, got, rest)
		}
	}
}

func FuzzBlocks(f *testing.F) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 8 {
		f.Add(randomText(r, rawPieces), uint16(r.IntN(8*blockSize)))
		f.Add(randomText(r, escapedPieces), uint16(r.IntN(8*blockSize)))
	}
	f.Fuzz(func(t *testing.T, text []byte, capacity uint16) {
		checkEscape(t, text, int(capacity))
		checkUnescape(t, new(Document), text)
	})
}

func BenchmarkStrings(b *testing.B) {
	for _, kind := range []struct {
		name   string
		pieces []string
	}{
		{"plain", []string{"letters"}},
		{"lines", []string{"some words ", "a ", "of a paragraph ", "that ", "is wrapped ", "in ", "several ", "lines ", "at random ", "\n"}},
		{"json", []string{`"id":12345,`, `"status":"shipped",`, `"createdAt":"2026-03-01T10:15:00Z",`, `"name":"Jane Doe",`}},
		{"unicode", []string{"\u2028", "\u2029\u2028", " "}},
		{"html", []string{`<p class="a">`, "some words", "</p>\n", "<br>"}},
	} {
		r := rand.New(rand.NewPCG(1, 2))
		var text []byte
		for len(text) < 256<<10 {
			text = append(text, kind.pieces[r.IntN(len(kind.pieces))]...)
		}
		b.Run("escape/"+kind.name, func(b *testing.B) {
			buf := make([]byte, 0, 2*len(text))
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				appendBytes(buf, text)
			}
		})
		b.Run("unescape/"+kind.name, func(b *testing.B) {
			request, _ := json.Marshal(map[string]string{"a": string(text)})
			var d Document
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				d.Parse(request)
				d.Release()
			}
		})
	}
}
