package importer

import "testing"

func TestParseEndpoint(t *testing.T) {
	for text, want := range map[string]string{
		" localhost:4566 ":    "http://localhost:4566",
		"https://[::1]:4566/": "https://[::1]:4566/",
		"":                    "",
		"ftp://localhost":     "",
		"https://SQS.us-east-1.AmazonAWS.com.:443": "",
		"sqs.us-east-1.api.aws":                    "",
	} {
		if got, err := ParseEndpoint(text); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
}
