package eventsapi

import (
	"bytes"
	"net/http"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

const pipesName = "pipes"

// Pipes returns an API without actions, which rejects the requests of EventBridge Pipes by name.
func Pipes() *awsapi.Service {
	return &awsapi.Service{
		Name: pipesName, Actions: awsapi.Actions(pipesName, nil), Claim: claimPipes,
		Conditions: map[awsapi.Condition]awsapi.Error{awsapi.UnknownOperation: {
			Code: "ValidationException", Status: http.StatusBadRequest,
			Message: "EventBridge Pipes is not supported by Holdfast. To invoke a function from a queue, use an event source mapping.",
		}},
	}
}

func claimPipes(h *fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
	// Every request on the port comes here, so the first test is cheap.
	if uri := h.RequestURI(); !bytes.HasPrefix(uri, []byte("/v1/pipes")) && !bytes.HasPrefix(uri, []byte("/tags/")) {
		return nil, nil
	}
	rest := awsapi.ClaimREST(h, pipesName, 3)
	if rest == nil || bytes.HasPrefix(h.ContentType(), []byte("application/x-www-form-urlencoded")) { // a form is the Query protocol
		return nil, nil
	}
	return nil, rest
}
