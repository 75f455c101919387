package importer

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"holdfast.internal/export"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/testutil/testenv"
	core "holdfast.internal/sqs"
)

const everyRecord = `{"type":"export","format":1,"region":"us-east-1","account":"000000000000"}
{"type":"queue","account":"000000000000","queue":"q","attributes":{"MaximumMessageSize":"1024","Policy":"arn:aws:sqs:us-east-1:000000000000:q"}}
{"type":"message","account":"000000000000","queue":"q","state":"delayed","available_ms":9,"attributes":{"a":{"type":"Binary","base64":"AP8="}},"body":"é"}
{
  "type":"topic","account":"000000000000","topic":"t","tags":{"k":"v"}
}
{"type":"subscription","account":"000000000000","topic":"t","owner":"000000000000","protocol":"sqs","endpoint":"arn:aws:sqs:*:*:q"}
{"type":"damaged","what":"x"}
{"type":"end","queues":1,"messages":1}
`

// rewritten re-encodes the records of a valid export, and also runs each record through the import's preparation steps.
func rewritten(t *testing.T, file []byte) []byte {
	var out bytes.Buffer
	same := newRenaming(arns.Scope{Region: "us-east-1"}, "us-east-1")
	err := eachRecord(t.Context(), bytes.NewReader(file), false, func(record export.Record, _ int) error {
		switch r := record.(type) {
		case *export.Message:
			isBeyondAPI(r, messageSize(r), &queue{Queue: &export.Queue{}})
			if delay := time.Duration(newEntry(r, "id", time.UnixMilli(0)).DelaySeconds) * time.Second; delay < 0 || delay > core.MaxDelay {
				t.Errorf("got a delay of %v", delay)
			}
		case *export.Queue:
			if policy := r.Attributes["Policy"]; same.rename(policy) != policy {
				t.Errorf("an import into the same place changes %q to %q", policy, same.rename(policy))
			}
		}
		return json.NewEncoder(&out).Encode(record)
	})
	if err != nil {
		t.Fatalf("%q: %v", file, err)
	}
	return out.Bytes()
}

// Re-encoding a file that readPlan accepts must preserve its records and messages.
func FuzzReadPlan(f *testing.F) {
	f.Add([]byte(everyRecord))
	f.Add([]byte("\ufeff" + strings.ReplaceAll(everyRecord, "\n", "\r\n")))
	config := Config{Tell: func(string) {}, Progress: func(string, int, int) {}}
	f.Fuzz(func(t *testing.T, file []byte) {
		var p *plan
		var err error
		if n := testenv.AllocatedBytes(func() { p, err = readPlan(t.Context(), bytes.NewReader(file), config) }); n > 4<<20+200*uint64(len(file)) {
			t.Errorf("%d bytes allocated for %d", n, len(file))
		}
		if err != nil {
			return
		}
		first := rewritten(t, file)
		again, err := readPlan(t.Context(), bytes.NewReader(first), config)
		if err != nil || again.messages != p.messages || again.digest.Sum64() != p.digest.Sum64() || !bytes.Equal(rewritten(t, first), first) {
			t.Errorf("the rewritten file %q differs: %v", first, err)
		}
	})
}
