package sns

import (
	"encoding/json"
	"strings"
	"testing"
)

// An envelope must contain only characters that SQS allows (SQS API reference, SendMessage), yet decode to the
// published text. Other characters do not survive XML, which would make the body's digest wrong.
func TestEnvelopeCharacters(t *testing.T) {
	const text = "a\x00\x0b\x1f\x7f\u0085 \"\\/\r\n\t é \ufffd\ufffe\uffff \U0001F600\U0001FFFE"
	stored := Stored{Message: Message{
		Subject: text, Text: []byte(text),
		Attributes: []MessageAttribute{{Name: "a", DataType: "String", Value: []byte(text)}},
	}}
	document := AppendEnvelope(nil, &stored, &Envelope{Protocol: SQS})
	bad := func(r rune) bool { return r < ' ' && r != '\n' || r == 0xFFFE || r == 0xFFFF }
	if i := strings.IndexFunc(string(document), bad); i >= 0 {
		t.Errorf("character %q at %d in %q", document[i:i+3], i, document)
	}
	var got struct {
		Subject, Message  string
		MessageAttributes map[string]struct{ Value string }
	}
	if err := json.Unmarshal(document, &got); err != nil {
		t.Fatal(err)
	}
	if got.Subject != text || got.Message != text || got.MessageAttributes["a"].Value != text {
		t.Errorf("got %+q, want %+q", got, text)
	}
}
