package bodies

import (
	"context"
	"encoding/hex"
	"unicode/utf8"
)

// Limits on decoding.
const (
	MaxInput  = 1 << 20
	MaxResult = 8 << 20
	MaxSteps  = 4
	HexBytes  = 256 // bytes of binary content shown in the hex dump

	maxText = 1 << 20 // size limit for a body as HTML, including escapes and the marks added by Visible
)

// Limit identifies the limit that stopped decoding.
type Limit string

// The limits that can stop decoding.
const (
	InputLimit  Limit = "input"
	ResultLimit Limit = "result"
	StepLimit   Limit = "steps"
	TimeLimit   Limit = "time"
)

// Body is the displayable form of a message body, or of a string within a body.
type Body struct {
	Chain   []string // the formats from the outside in, such as base64, gzip, JSON
	Size    int      // size in bytes before decoding
	Content []byte   // the decoded bytes
	Binary  bool     // the displayed text is a hex dump of the beginning of Content
	Stopped Limit    // if set, Content is left undecoded and Chain shows how far decoding got

	Head, Folded []Part // the displayed text: the part shown initially, and the collapsed rest
	Truncated    bool   // Head and Folded omit the end of the text

	Envelope *Envelope // outermost SNS envelope that wrapped Content, if any
	Pointer  *Pointer  // set if Content is a pointer to a payload in S3
	Strings  []String  // JSON string values in Content that can themselves be decoded
}

// Raw returns a Body that shows data without decoding it.
func Raw(data []byte) Body {
	b := Body{Size: len(data), Content: data}
	b.setPlain(utf8.Valid(data))
	return b
}

// Decode removes every encoding that it recognizes. MaxResult and MaxSteps bound its work, so ctx needs no deadline.
// Canceling ctx stops it only after the data has expanded beyond MaxInput.
func Decode(ctx context.Context, data []byte) Body {
	b := Body{Size: len(data), Content: data}
	limit := b.unwrap(ctx)
	if limit == "" {
		limit = b.format()
	}
	if limit != "" {
		raw := Raw(data)
		raw.Chain, raw.Stopped = b.Chain, limit
		return raw
	}
	return b
}

func (b *Body) unwrap(ctx context.Context) Limit {
	if b.Size > MaxInput {
		return InputLimit
	}
	for {
		format, inner := b.peel()
		switch {
		case format == "":
			return ""
		case len(b.Chain) == MaxSteps:
			return StepLimit
		}
		b.Chain, b.Content = append(b.Chain, format), inner
		switch {
		case len(inner) > MaxResult:
			return ResultLimit
		case len(inner) > MaxInput && ctx.Err() != nil:
			return TimeLimit
		}
	}
}

// peel removes one layer of encoding from the content. format is empty if no encoding is recognized.
func (b *Body) peel() (format string, inner []byte) {
	if format, inner := decompress(b.Content, MaxResult+1); format != "" {
		return format, inner
	}
	if inner, ok := decodeBase64(b.Content); ok {
		return "base64", inner
	}
	if e := parseEnvelope(b.Content); e != nil {
		if b.Envelope == nil {
			b.Envelope = e
		}
		return "SNS envelope", []byte(e.Message)
	}
	return "", nil
}

func (b *Body) format() Limit {
	document, ok := asJSON(b.Content)
	if !ok {
		sentAsText := len(b.Chain) == 0 || len(b.Chain) == 1 && b.Envelope != nil
		b.setPlain(sentAsText && utf8.Valid(b.Content) || isReadable(b.Content))
		return ""
	}
	b.Chain = append(b.Chain, "JSON")
	text, ok := indent(document)
	if !ok {
		return ResultLimit
	}
	b.Pointer, b.Strings = parsePointer(document), findStrings(text)
	b.setText(text)
	return ""
}

func (b *Body) setPlain(isText bool) {
	format, text := "text", b.Content
	if b.Binary = !isText; b.Binary {
		format, text = "binary", []byte(hex.Dump(text[:min(len(text), HexBytes)]))
	}
	b.Chain = append(b.Chain, format)
	b.setText(text)
}

func (b *Body) setText(text []byte) {
	end := fit(text, maxText)
	b.Head, b.Folded = fold(text[:end], b.Strings)
	b.Truncated = end < len(text)
}
