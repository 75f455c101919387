package awsapi

import (
	"encoding/base64"
	"strings"
)

// PageToken returns the pagination token of an SQS or SNS list for the page that follows the item last.
func PageToken(scope, last string) string {
	return base64.StdEncoding.EncodeToString([]byte(tokenHead(scope) + last))
}

// ReadPageToken returns the last item of the previous page. ok is false if the token is not valid for this scope.
func ReadPageToken(token, scope string) (last string, ok bool) {
	text, err := base64.StdEncoding.DecodeString(token)
	if err != nil {
		text, err = base64.RawURLEncoding.DecodeString(token) // the encoding used by releases with format 1
	}
	if err != nil {
		return "", false
	}
	return strings.CutPrefix(string(text), tokenHead(scope))
}

func tokenHead(scope string) string { return "1\x00" + scope + "\x00" }
