package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

// page holds the pagination parameters of a list request.
type page struct {
	size    int64
	limited bool   // the request has MaxResults
	token   string // NextToken; clients that paginate in a loop send "" for the first page
}

func readPage(r *request) (p page) {
	p.size, p.limited = r.In.Int("MaxResults")
	p.token, _ = r.In.Text("NextToken")
	return p
}

// limit returns the maximum number of names on the page.
func (p page) limit() int {
	if !p.limited {
		return sqs.MaxPageSize
	}
	return int(p.size)
}

// after validates the parameters and returns the name after which the page starts, or "" for the first page. scope ties
// a token to one listing, and must be the same for all of its pages.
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
