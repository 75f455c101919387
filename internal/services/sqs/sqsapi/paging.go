package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

// page is what a request says about which part of a list it wants.
type page struct {
	size    int64
	limited bool   // the size was given
	token   string // empty: the first page; clients that go round a loop begin so
}

func readPage(r *request) (p page) {
	p.size, p.limited = r.In.Int("MaxResults")
	p.token, _ = r.In.Text("NextToken")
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
	if last, ok := awsapi.ReadPageToken(p.token, scope); ok {
		return last, nil
	}
	return "", sqs.Invalid(sqs.ReasonBadNextToken)
}
