package lambdaapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
)

const (
	// maxBody exceeds the largest valid request, even if all its characters are escaped.
	maxBody = 1 << 20
	// decodedSize bounds the memory that encoding/json needs per byte of a body.
	decodedSize = 8
)

// routes maps a method and a path, in which * stands for the third segment, to an action.
var routes = map[string]string{
	"POST /2015-03-31/event-source-mappings":     "CreateEventSourceMapping",
	"GET /2015-03-31/event-source-mappings":      "ListEventSourceMappings",
	"GET /2015-03-31/event-source-mappings/*":    "GetEventSourceMapping",
	"PUT /2015-03-31/event-source-mappings/*":    "UpdateEventSourceMapping",
	"DELETE /2015-03-31/event-source-mappings/*": "DeleteEventSourceMapping",
	"GET /2015-03-31/functions/*":                "GetFunction",
	"GET /2015-03-31/functions/*/configuration":  "GetFunctionConfiguration",
	"GET /2017-03-31/tags/*":                     "ListTags",
	"POST /2017-03-31/tags/*":                    "TagResource",
	"DELETE /2017-03-31/tags/*":                  "UntagResource",
}

// datedPath matches the API version date that starts every Lambda path, including those of unsupported actions.
var datedPath = regexp.MustCompile(`^/20\d\d-\d\d-\d\d/`)

func claim(actions map[string]*awsapi.Action) func(*fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
	return func(h *fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
		// This runs for every request on the API port, so check one byte before running the regular expression.
		if uri := h.RequestURI(); len(uri) < len("/2015-") || uri[5] != '-' || !datedPath.Match(uri) {
			return nil, nil
		}
		rest := awsapi.ClaimREST(h, lambda.Name, 3)
		if rest == nil {
			return nil, nil
		}
		return actions[routes[rest.Route]], &call{REST: rest}
	}
}

// call is the awsapi.Format of one request, and holds its parameters.
type call struct {
	*awsapi.REST // REST.Name is a mapping's UUID or ARN, or a function name
	body         input

	functionARN string          // the value of the condition key lambda:FunctionArn
	authorized  *lambda.Mapping // mapping as read during authorization; nil if it is missing or no rule ran
	created     string          // the UUID of the new mapping
}

func callOf(r *awsapi.Request) *call { return r.Format.(*call) }

// Read implements awsapi.Format. It decodes the body into a struct, because wire.Input has neither
// booleans nor nested structures.
func (c *call) Read(r *awsapi.Request) (wire.Input, int, error) {
	body := r.HTTP.PostBody()
	if len(body) > maxBody {
		return nil, 0, wire.ReadError(fmt.Sprintf("The request body must not exceed %d bytes.", maxBody))
	}
	in, size, err := c.REST.Read(r)
	if err != nil || len(bytes.TrimSpace(body)) == 0 {
		return in, size, err
	}
	err = json.Unmarshal(body, &c.body)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		member := strings.TrimPrefix(wrong.Field, "options.") // hide the name of the embedded Go struct
		err = wire.ReadError("The value of " + member + " has the wrong type or is out of range.")
	}
	return in, size + decodedSize*len(body), err
}

// respond sets the status of a successful response, and encodes document as its JSON body unless document is nil.
func respond(r *awsapi.Request, status int, document any) error {
	r.HTTP.Response.SetStatusCode(status)
	if document == nil {
		return nil
	}
	body, err := json.Marshal(document)
	r.ReplaceResponse(body)
	return err
}
