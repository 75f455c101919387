package arns

import (
	"strings"
	"testing"
)

// The expected results are computed as in the first release, whose logs must replay unchanged.
func FuzzParse(f *testing.F) {
	for _, text := range []string{
		"", "arn", "arn::::", "arn:::::", "ARN:aws:sqs:r:1:q", "arnx:aws:sqs:r:1:q", "a:b:c:d:e:f", "arn:aws:sqs:r:1",
		"arn:aws:iam::1:root", "arn:aws:sns:r:1:t:id:", "000000000000", "00000000000", "0000000000009", "00000/000000", "00000000000:",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var want ARN
		parts := strings.SplitN(text, ":", 6)
		isARN := len(parts) == 6 && parts[0] == "arn"
		if isARN {
			want = ARN{parts[1], parts[2], parts[3], parts[4], parts[5]}
		}
		if got, ok := Parse(text); got != want || ok != isARN {
			t.Errorf("Parse(%q): got %+v, %t; want %+v, %t", text, got, ok, want, isARN)
		}
		isID := len(text) == 12 && strings.Trim(text, "0123456789") == ""
		if IsAccountID(text) != isID || IsAccountID([]byte(text)) != isID {
			t.Errorf("IsAccountID(%q): want %t", text, isID)
		}
	})
}

func TestParseDoesNotAllocate(t *testing.T) {
	if n := testing.AllocsPerRun(10, func() { Parse("arn:aws:sqs:us-east-1:000000000000:q") }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}
