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
		// Every request on the port comes here, so the first test is cheap.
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

// call is the awsapi.Format of one request.
type call struct{ *awsapi.REST }

// textParameters maps the query parameters that are strings to their members.
var textParameters = map[string]string{
	"groupName": "GroupName", "ScheduleGroup": "GroupName", "clientToken": "ClientToken",
	"NamePrefix": "NamePrefix", "NextToken": "NextToken", "State": "State",
}

// Read implements awsapi.Format. GET and DELETE have their members in the query instead of a body.
// It turns those into a document, so that all members are validated and audited in one way.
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
	text, _ := json.Marshal(members) // strings and integers cannot fail
	var document awsjson.Document
	in, err := document.Parse(text)
	return in, len(text) + document.Size(), err
}
