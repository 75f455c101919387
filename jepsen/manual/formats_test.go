package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestFormatsPage(t *testing.T) {
	p := open(t, "formats.md")
	serve(p)
	testenv.Contains(t, p.Run("import small.jsonl"), "imported queues: 1, messages: 1")
	testenv.Contains(t, p.Shell("holdfast export"), `"body":"hello"`, `"base64":"AAEC"`, `"VisibilityTimeout":"60"`)
}
