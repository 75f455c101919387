package awsapi

import (
	"encoding/base64"
	"strings"
)

// PageToken makes the token for the page after last, of a list of SQS or SNS.
func PageToken(scope, last string) string {
	return base64.StdEncoding.EncodeToString([]byte(tokenHead(scope) + last))
}

// ReadPageToken reads what the page with the token comes after; false if it is no
// token of this list.
func ReadPageToken(token, scope string) (last string, ok bool) {
	text, err := base64.StdEncoding.DecodeString(token)
	if err != nil {
		text, err = base64.RawURLEncoding.DecodeString(token) // as programs of format 1 write it
	}
	if err != nil {
		return "", false
	}
	return strings.CutPrefix(string(text), tokenHead(scope))
}

func tokenHead(scope string) string { return "1\x00" + scope + "\x00" }
