package bench

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestDocumentIsJSONOfTheRequestedSize(t *testing.T) {
	for _, size := range []int{minDocument, 100, 1024, 64 << 10} {
		r := newRequest("h", JSON, callSend).text(`"`).document(size).text(`"`)
		_, quoted := parseRequest(t, r.finish())
		var body string
		if err := json.Unmarshal(quoted, &body); err != nil || len(body) != size || !json.Valid([]byte(body)) {
			t.Errorf("got %d bytes, error %v, want a document of %d: %.200s", len(body), err, size, body)
		}
		if escapes := bytes.Count(quoted, []byte(`\`)); size >= 1024 && escapes < size/10 {
			t.Errorf("got %d escapes in %d bytes, want at least one in ten", escapes, size)
		}
	}
}
