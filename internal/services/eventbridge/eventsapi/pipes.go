package eventsapi

import (
	"bytes"
	"net/http"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

const pipesName = "pipes"

// Pipes returns a stub API that rejects EventBridge Pipes requests with an error explaining that Pipes is unsupported.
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
	// This runs for every request on the port, so start with a cheap check.
	if uri := h.RequestURI(); !bytes.HasPrefix(uri, []byte("/v1/pipes")) && !bytes.HasPrefix(uri, []byte("/tags/")) {
		return nil, nil
	}
	rest := awsapi.ClaimREST(h, pipesName, 3)
	if rest == nil || bytes.HasPrefix(h.ContentType(), []byte("application/x-www-form-urlencoded")) { // form-encoded requests belong to the Query protocol
		return nil, nil
	}
	return nil, rest
}
