package httpapi

import (
	"encoding/base64"
	"strings"

	"holdfast.internal/sqs"
)

// page is what a request says about which part of a list it wants.
type page struct {
	size    int64
	limited bool   // the size was given
	token   string // empty: the first page; clients that go round a loop begin so
}

func (r *request) readPage() (p page) {
	p.size, p.limited = r.in.Int("MaxResults")
	p.token, _ = r.in.Text("NextToken")
	return p
}

// limit returns how many names the page may have.
func (p page) limit() int {
	if !p.limited {
		return sqs.MaxPageSize
	}
	return int(p.size)
}

// after checks the page and returns what it begins after; empty for the start.
// scope is what must be the same on all pages of a list.
func (p page) after(scope string) (string, *sqs.Error) {
	if p.limited && (p.size < 1 || p.size > sqs.MaxPageSize) {
		return "", sqs.Invalid(sqs.ReasonMaxResultsRange)
	}
	if p.token == "" {
		return "", nil
	}
	if !p.limited {
		return "", sqs.Invalid(sqs.ReasonTokenNeedsMaxResults)
	}
	if last, ok := readPageToken(p.token, scope); ok {
		return last, nil
	}
	return "", sqs.Invalid(sqs.ReasonBadNextToken)
}

// pageToken makes the token for the page after last, of a list of SQS or SNS.
func pageToken(scope, last string) string {
	return base64.StdEncoding.EncodeToString([]byte(tokenHead(scope) + last))
}

// readPageToken reads what the page with the token comes after; false if it is no
// token of this list.
func readPageToken(token, scope string) (last string, ok bool) {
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
