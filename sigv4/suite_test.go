package sigv4

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// suiteContext is the context.json file of a case in the AWS signing test suite.
type suiteContext struct {
	Credentials struct {
		Secret string `json:"secret_access_key"`
	}
	Region, Service string
	Timestamp       time.Time
	TokenAddedLater bool `json:"omit_session_token"`
}

// HOLDFAST_SIGV4_SUITE is the path of the directory aws-signing-test-suite/v4 from awslabs/aws-c-auth. AWS's Rust crate
// aws-sigv4 also contains it.
func TestCase12PublicSuite(t *testing.T) {
	suite := os.Getenv("HOLDFAST_SIGV4_SUITE")
	if suite == "" {
		testenv.LeaveTo(t, "test-clients") // that target downloads the suite
	}
	contexts, _ := filepath.Glob(filepath.Join(suite, "*", "context.json"))
	if len(contexts) < 38 {
		t.Fatalf("got %d cases in %s, want at least 38", len(contexts), suite)
	}
	for _, file := range contexts {
		var c suiteContext
		if err := json.Unmarshal(readFile(t, file), &c); err != nil {
			t.Fatal(err)
		}
		for _, form := range []string{"header", "query"} {
			directory := filepath.Dir(file)
			t.Run(filepath.Base(directory)+"/"+form, func(t *testing.T) {
				text := readFile(t, filepath.Join(directory, form+"-signed-request.txt"))
				if c.TokenAddedLater { // SQS and SNS clients never add a token to an already signed URL
					text = regexp.MustCompile(`&X-Amz-Security-Token=[^& ]*`).ReplaceAll(text, nil)
				}
				want := Expected{c.Region, c.Service, c.Timestamp}
				check(t, verify(readRequest(string(text)), c.Credentials.Secret, want), accepted, "")
				if digit := &text[regexp.MustCompile(`Signature=`).FindIndex(text)[1]]; *digit == '0' {
					*digit = '1'
				} else {
					*digit = '0'
				}
				check(t, verify(readRequest(string(text)), c.Credentials.Secret, want), Mismatch, wrongSignature)
			})
		}
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}
