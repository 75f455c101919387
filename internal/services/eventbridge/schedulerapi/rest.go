package schedulerapi

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

// routes maps an awsapi.REST.Route to an action.
var routes = map[string]string{
	"POST /schedules/*":         "CreateSchedule",
	"GET /schedules/*":          "GetSchedule",
	"PUT /schedules/*":          "UpdateSchedule",
	"DELETE /schedules/*":       "DeleteSchedule",
	"GET /schedules":            "ListSchedules",
	"POST /schedule-groups/*":   "CreateScheduleGroup",
	"GET /schedule-groups/*":    "GetScheduleGroup",
	"DELETE /schedule-groups/*": "DeleteScheduleGroup",
	"GET /schedule-groups":      "ListScheduleGroups",
	"POST /tags/*":              "TagResource",
	"DELETE /tags/*":            "UntagResource",
	"GET /tags/*":               "ListTagsForResource",
}

func claim(actions map[string]*awsapi.Action) func(*fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
	return func(h *fasthttp.RequestHeader) (*awsapi.Action, awsapi.Format) {
		// This runs for every request on the API port, so start with a cheap prefix check.
		if uri := h.RequestURI(); !bytes.HasPrefix(uri, []byte("/schedule")) && !bytes.HasPrefix(uri, []byte("/tags/")) {
			return nil, nil
		}
		rest := awsapi.ClaimREST(h, scheduler.Name, 2)
		if rest == nil {
			return nil, nil
		}
		return actions[routes[rest.Route]], call{rest}
	}
}

// call is the awsapi.Format that decodes one Scheduler REST request.
type call struct{ *awsapi.REST }

// textParameters maps each string-valued query parameter to its member name in the API model.
var textParameters = map[string]string{
	"groupName": "GroupName", "ScheduleGroup": "GroupName", "clientToken": "ClientToken",
	"NamePrefix": "NamePrefix", "NextToken": "NextToken", "State": "State",
}

// Read implements awsapi.Format. GET and DELETE requests carry their parameters in the query string. Read converts
// these to a JSON document, so that all requests are validated and audited the same way.
func (c call) Read(r *awsapi.Request) (wire.Input, int, error) {
	if in, size, err := c.REST.Read(r); err != nil || r.HTTP.IsPost() || r.HTTP.IsPut() {
		return in, size, err
	}
	members := map[string]any{}
	for parameter, values := range c.Query {
		switch member, isText := textParameters[parameter]; {
		case isText:
			members[member] = values[0]
		case parameter == "TagKeys":
			members[parameter] = values
		case parameter == "MaxResults":
			n, err := strconv.ParseInt(values[0], 10, 32)
			if err != nil {
				return nil, 0, wire.ReadError("The value of MaxResults is not an integer.")
			}
			members[parameter] = n
		}
	}
	text, _ := json.Marshal(members) // marshaling strings and integers cannot fail
	var document awsjson.Document
	in, err := document.Parse(text)
	return in, len(text) + document.Size(), err
}
