package awsapi

import (
	"bufio"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"hash"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/sigv4"
)

// MaxUpload is the largest request body, in bytes, of an action that has an Action.Upload.
const MaxUpload = 70 << 20

// Upload describes the decoded content of the member that Action.Upload names.
type Upload struct {
	Given   bool
	Invalid bool // the member is not base64
	Size    int64
	SHA256  [sha256.Size]byte
}

// Upload returns what is known about the request's upload.
func (r *Request) Upload() Upload {
	if f := uploadOf(r.HTTP); f != nil {
		return f.upload
	}
	return Upload{}
}

// HasUpload reports whether the request's body may have MaxUpload bytes.
func (r Route) HasUpload() bool { return r.action != nil && r.action.Upload != nil }

// uploadFilter reads a JSON body, and replaces one member with an empty string. It hashes that member as it arrives, so
// an upload takes no memory, however large, slow or unauthenticated it is. It leaves validation to the JSON parser.
type uploadFilter struct {
	raw    rawBody
	in     *bufio.Reader
	path   []string
	upload Upload

	depth             int
	keys              []string // the current key at each depth, up to len(path)
	text              []byte   // the start of the last string, with its escapes
	inString, escaped bool
	previous          byte // the last byte that is neither white space nor within a string
}

type uploadKey struct{}

func uploadOf(ctx *fasthttp.RequestCtx) *uploadFilter {
	f, _ := ctx.UserValue(uploadKey{}).(*uploadFilter)
	return f
}

// filterUpload returns the body of a request without its upload. length is negative if it is unknown.
func filterUpload(ctx *fasthttp.RequestCtx, route Route, body io.Reader, length int) io.Reader {
	path := route.action.Upload
	f := &uploadFilter{raw: rawBody{stream: body, length: length, hash: sha256.New()}, path: path, keys: make([]string, len(path))}
	f.in = bufio.NewReaderSize(&f.raw, freeBody)
	ctx.SetUserValue(uploadKey{}, f)
	return f
}

// streamedBody describes the body as it was sent, or nil if the request still has that body.
func streamedBody(ctx *fasthttp.RequestCtx) *sigv4.Digest {
	if f := uploadOf(ctx); f != nil {
		return &sigv4.Digest{Length: f.raw.read, SHA256: [sha256.Size]byte(f.raw.hash.Sum(nil))}
	}
	return nil
}

func (f *uploadFilter) Read(p []byte) (n int, err error) {
	for n < len(p) && (n == 0 || f.in.Buffered() > 0) {
		if p[n], err = f.in.ReadByte(); err != nil {
			return n, err
		}
		if f.startsUpload(p[n]) {
			f.hashUpload()
		}
		n++
	}
	return n, nil
}

// startsUpload advances the scan by one byte, and reports whether that is the opening quote of the upload.
func (f *uploadFilter) startsUpload(c byte) (starts bool) {
	const maxKey = 64
	if f.inString {
		if f.inString = f.escaped || c != '"'; f.inString && len(f.text) < maxKey {
			f.text = append(f.text, c)
		}
		f.escaped = !f.escaped && c == '\\'
		return false
	}
	switch c {
	case ' ', '\t', '\r', '\n':
		return false
	case '"':
		f.inString, f.text = true, f.text[:0]
		starts = f.previous == ':' && f.depth == len(f.path) && slices.Equal(f.keys, f.path)
	case ':':
		f.setKey(string(f.text))
	case '{', '[':
		f.depth++
		f.setKey("")
	case '}', ']':
		f.depth--
	}
	f.previous = c
	return starts
}

func (f *uploadFilter) setKey(key string) {
	if f.depth >= 1 && f.depth <= len(f.keys) {
		f.keys[f.depth-1] = key
	}
}

// hashUpload consumes a string up to its closing quote. If the connection fails, the next read reports that.
func (f *uploadFilter) hashUpload() {
	content, digest := jsonString{f.in}, sha256.New()
	size, err := io.CopyBuffer(digest, base64.NewDecoder(base64.StdEncoding, content), make([]byte, 1<<10))
	_, _ = io.Copy(io.Discard, content) // the rest of an invalid string
	f.upload = Upload{Given: true, Invalid: err != nil, Size: size, SHA256: [sha256.Size]byte(digest.Sum(nil))}
}

// jsonString reads the content of a JSON string, and ends before its closing quote.
type jsonString struct{ in *bufio.Reader }

func (s jsonString) Read(p []byte) (n int, err error) {
	if _, err := s.in.Peek(1); err != nil {
		return 0, err
	}
	buffered, _ := s.in.Peek(min(len(p), s.in.Buffered()))
	switch end := slices.IndexFunc(buffered, func(c byte) bool { return c == '"' || c == '\\' }); {
	case end < 0:
		return s.in.Read(p[:len(buffered)])
	case end > 0:
		return s.in.Read(p[:end])
	case buffered[0] == '"':
		return 0, io.EOF
	}
	p[0] = s.unescape()
	return 1, nil
}

// unescape consumes an escape. Some SDKs escape / or +. An escape that base64 cannot contain yields a zero byte.
func (s jsonString) unescape() byte {
	escape, _ := s.in.Peek(len(`\u002B`))
	length, c := len(`\/`), byte(0)
	switch {
	case len(escape) < length:
	case escape[1] == '/':
		c = '/'
	case escape[1] == 'n', escape[1] == 'r':
		c = '\n'
	case escape[1] == 'u':
		if code, err := strconv.ParseUint(string(escape[2:]), 16, 8); err == nil {
			length, c = len(escape), byte(code)
		}
	}
	_, _ = s.in.Discard(length)
	return c
}

// rawBody hashes a request body for its signature, and limits it to MaxUpload. It repeats its first error.
type rawBody struct {
	stream       io.Reader
	length, read int
	hash         hash.Hash
	err          error
}

func (b *rawBody) Read(p []byte) (n int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	n, b.err = b.stream.Read(p)
	b.hash.Write(p[:n])
	switch b.read += n; {
	case b.read > MaxUpload:
		b.err = fasthttp.ErrBodyTooLarge
	case errors.Is(b.err, io.EOF) && b.read < b.length:
		b.err = io.ErrUnexpectedEOF
	}
	return n, b.err
}

// minUploadRate is the lowest average rate of an upload, in bytes per second. At that rate MaxUpload takes 15 minutes,
// which is how long a signature is valid, and how long a client that is not authenticated yet can hold the connection.
const minUploadRate = 80 << 10

// pacedBody extends the connection's read deadline for every byte that arrives.
type pacedBody struct {
	stream io.Reader
	conn   Conn
}

func (b pacedBody) Read(p []byte) (int, error) {
	n, err := b.stream.Read(p)
	b.conn.ExtendRead(time.Duration(n) * time.Second / minUploadRate)
	return n, err
}
