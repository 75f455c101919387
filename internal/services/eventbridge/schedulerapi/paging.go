package schedulerapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
)

const (
	maxPage      = 100
	maxPageToken = 2048
)

// page reads NextToken and MaxResults. A token is valid only for the action that has returned it.
func (in input) page() (from string, limit int) {
	if token := in.Text("NextToken", 1, maxPageToken); token != "" {
		var ok bool
		if from, ok = awsapi.ReadPageToken(token, in.action); !ok {
			in.Violate("NextToken", token, "be the NextToken of a previous response")
		}
	}
	return from, cmp.Or(in.Positive("MaxResults", maxPage), maxPage)
}

func writeNextToken(r *awsapi.Request, next string) {
	if next != "" {
		r.Out.Text("NextToken", awsapi.PageToken(r.Action.Name, next))
	}
}
