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

// routes maps a method and a path, in which * stands for a name, to an action.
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

	"POST /2015-03-31/functions":                         "CreateFunction",
	"GET /2015-03-31/functions":                          "ListFunctions",
	"DELETE /2015-03-31/functions/*":                     "DeleteFunction",
	"PUT /2015-03-31/functions/*/configuration":          "UpdateFunctionConfiguration",
	"PUT /2015-03-31/functions/*/code":                   "UpdateFunctionCode",
	"POST /2015-03-31/functions/*/versions":              "PublishVersion",
	"GET /2015-03-31/functions/*/versions":               "ListVersionsByFunction",
	"GET /2020-06-30/functions/*/code-signing-config":    "GetFunctionCodeSigningConfig",
	"PUT /2017-10-31/functions/*/concurrency":            "PutFunctionConcurrency",
	"GET /2019-09-30/functions/*/concurrency":            "GetFunctionConcurrency",
	"DELETE /2017-10-31/functions/*/concurrency":         "DeleteFunctionConcurrency",
	"POST /2015-03-31/functions/*/policy":                "AddPermission",
	"GET /2015-03-31/functions/*/policy":                 "GetPolicy",
	"DELETE /2015-03-31/functions/*/policy/*":            "RemovePermission",
	"PUT /2019-09-25/functions/*/event-invoke-config":    "PutFunctionEventInvokeConfig",
	"GET /2019-09-25/functions/*/event-invoke-config":    "GetFunctionEventInvokeConfig",
	"DELETE /2019-09-25/functions/*/event-invoke-config": "DeleteFunctionEventInvokeConfig",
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
		c := newCall(rest)
		if name := unsupportedRoutes[c.Route].action; name != "" {
			return &awsapi.Action{Name: name}, c // Read rejects it
		}
		return actions[routes[c.Route]], c
	}
}

// newCall replaces the remaining names in the route with *, and notes whether the request is about a function.
func newCall(rest *awsapi.REST) *call {
	c, segments := &call{REST: rest}, strings.Split(rest.Route, "/")
	for i := 5; i < len(segments); i += 2 {
		c.item, segments[i] = segments[i], "*"
	}
	c.Route = strings.Join(segments, "/")
	if strings.Contains(c.Route, "/functions") || strings.Contains(c.Route, "/tags/") && strings.Contains(c.Name, ":function:") {
		c.function = new(functionInput)
	}
	return c
}

// call is the awsapi.Format of one request, and holds its parameters.
type call struct {
	*awsapi.REST        // REST.Name is a mapping's UUID or ARN, or a function name
	item         string // the last name in the path after REST.Name, such as a statement ID
	body         input
	function     *functionInput // takes the place of body in a request about a function; otherwise nil

	functionARN string          // the value of the condition key lambda:FunctionArn
	authorized  *lambda.Mapping // mapping as read during authorization; nil if it is missing or no rule ran
	created     string          // the UUID of the new mapping
}

func callOf(r *awsapi.Request) *call { return r.Format.(*call) }

// embeddedStruct matches the name of an embedded Go struct at the start of a member's path.
var embeddedStruct = regexp.MustCompile(`^[a-z]\w*\.`)

// Read implements awsapi.Format. It decodes the body into a struct, because wire.Input has neither
// booleans nor nested structures.
func (c *call) Read(r *awsapi.Request) (wire.Input, int, error) {
	if u, ok := unsupportedRoutes[c.Route]; ok {
		return nil, 0, wire.ReadError("Holdfast does not support " + u.action + ". " + u.reason)
	}
	body := r.HTTP.PostBody()
	if len(body) > maxBody {
		return nil, 0, wire.ReadError(fmt.Sprintf("The request body must not exceed %d bytes.", maxBody))
	}
	in, size, err := c.REST.Read(r)
	if err != nil || len(bytes.TrimSpace(body)) == 0 {
		return in, size, err
	}
	if c.function != nil {
		err = json.Unmarshal(body, c.function)
	} else {
		err = json.Unmarshal(body, &c.body)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		member := embeddedStruct.ReplaceAllString(wrong.Field, "")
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
