package eventsapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/events"
)

const (
	maxPage  = 100
	maxToken = 2048
)

// page reads Limit and NextToken. A token is valid only for the action that issued it.
func (in input) page(prefix string) (events.Range, error) {
	page := events.Range{Prefix: prefix, Limit: cmp.Or(in.Positive("Limit", maxPage), maxPage)}
	if token := in.Text("NextToken", 1, maxToken); token != "" {
		var ok bool
		if page.After, ok = awsapi.ReadPageToken(token, in.action); !ok {
			return page, errInvalidToken.With("The NextToken is not valid.")
		}
	}
	return page, nil
}

func writeNextToken(r *awsapi.Request, last string) {
	awsshape.Write(r).Text("NextToken", awsapi.PageToken(r.Action.Name, last))
}
