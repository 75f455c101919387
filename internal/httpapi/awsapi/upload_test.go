package awsapi

import (
	"crypto/sha256"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/valyala/fasthttp"
)

func filtered(body io.Reader, length int) (string, *fasthttp.RequestCtx, error) {
	ctx := new(fasthttp.RequestCtx)
	text, err := io.ReadAll(filterUpload(ctx, Route{action: &Action{Upload: []string{"Code", "Zip"}}}, body, length))
	return string(text), ctx, err
}

func TestOnlyTheUploadIsHashedAndRemoved(t *testing.T) {
	hashOf := func(content string) Upload {
		return Upload{Given: true, Size: int64(len(content)), SHA256: sha256.Sum256([]byte(content))}
	}
	for _, c := range []struct {
		before, member, after string
		want                  Upload
	}{
		{`{"Code":{"Zip":"`, "YWJj", `"}}`, hashOf("abc")},
		{`{"a":"\"{\\", "Code" : {"b":[{}], "Zip" : "`, `\u002B\/8=\r\n`, `","c":"d"}}`, hashOf("\xfb\xff")},
		{`{"Code":{"Zip":"`, strings.Repeat("YWJj", 9000), `"}}`, hashOf(strings.Repeat("abc", 9000))},
		{`{"Code":{"Zip":"`, `!\"}` + strings.Repeat("A", 9000), `"}}`, Upload{Invalid: true}},
		{`{"Code":{"Zip":"`, "YWJjY", `"}}`, Upload{Invalid: true}},
		{`{"Zip":"YWJj","Tags":{"Zip":"YWJj"},"Code":{"a":{"Zip":"YWJj"},"b":"Zip","Zip":null}}`, "", "", Upload{}},
		{`{"Code":["Zip","YWJj"]}]]:"`, "", "", Upload{}},
	} {
		body := c.before + c.member + c.after
		for _, stream := range []io.Reader{strings.NewReader(body), iotest.OneByteReader(strings.NewReader(body))} {
			text, ctx, err := filtered(stream, len(body))
			got := uploadOf(ctx).upload
			if got.Invalid {
				got = Upload{Invalid: true}
			}
			if err != nil || text != c.before+c.after || got != c.want {
				t.Errorf("%.80s: got %.80s, %+v, %v; want %+v", body, text, got, err, c.want)
			}
			if sent := streamedBody(ctx); sent.Length != len(body) || sent.SHA256 != sha256.Sum256([]byte(body)) {
				t.Errorf("%.80s: the signature would be checked against another body", body)
			}
		}
	}
}

func TestUploadThatIsCutOffOrEndlessFails(t *testing.T) {
	const start = `{"Code":{"Zip":"YWJj`
	if _, _, err := filtered(strings.NewReader(start), 100); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v for a short body", err)
	}
	b := rawBody{stream: strings.NewReader(start), length: -1, read: MaxUpload - 1, hash: sha256.New()}
	if _, err := io.ReadAll(&b); !errors.Is(err, fasthttp.ErrBodyTooLarge) {
		t.Errorf("got %v for a chunked body over the limit", err)
	}
}
