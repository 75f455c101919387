package console

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"holdfast.internal/internal/services/lambda"
)

const mappingsTarget = "/2015-03-31/event-source-mappings"

type mappingFilter struct{ Pattern string }

var (
	// filtersMember is a list of filters. The field has a JSON array of patterns, or else one pattern.
	filtersMember = &memberType{
		show: func(_ *api, filters any) string {
			var patterns []string
			for _, filter := range memberAs[[]mappingFilter](filters) {
				patterns = append(patterns, filter.Pattern)
			}
			if len(patterns) > 1 {
				return "[" + strings.Join(patterns, ",") + "]"
			}
			return strings.Join(patterns, "")
		},
		parse: func(_ *api, text string, _ any) (any, error) {
			var patterns []json.RawMessage
			if json.Unmarshal([]byte(text), &patterns) != nil {
				patterns = []json.RawMessage{json.RawMessage(text)} // the API validates it
			}
			filters := []mappingFilter{}
			for _, pattern := range patterns {
				filters = append(filters, mappingFilter{string(pattern)})
			}
			return filters, nil
		},
	}
	// responseTypesMember is a list that has at most one possible value, so its field is a checkbox.
	responseTypesMember = &memberType{
		show: func(_ *api, types any) string { return strconv.FormatBool(len(memberAs[[]string](types)) > 0) },
		parse: func(_ *api, checked string, _ any) (any, error) {
			if checked == "true" {
				return []string{"ReportBatchItemFailures"}, nil
			}
			return []string{}, nil
		},
	}
)

func mappingTarget(uuid string) string { return mappingsTarget + "/" + url.PathEscape(uuid) }

func getMapping(uuid string) objectReader {
	return func(ctx context.Context, a *api) (m awsObject, err error) {
		err = a.REST(ctx, http.MethodGet, mappingTarget(uuid), nil, &m)
		return m, err
	}
}

// mappingValues returns a mapping as the values of its form. Requests name the function, but responses have its ARN.
func mappingValues(a *api, m awsObject) map[string]string {
	values := m.fieldValues(a, mappingGroups(field{}))
	values["Queue"] = mappedQueue(m.text("EventSourceArn"))
	_, values["FunctionName"], _ = strings.Cut(m.text("FunctionArn"), ":function:")
	return values
}

// mappedQueue returns the name of a queue that is given by name or by ARN.
func mappedQueue(queue string) string { return queue[strings.LastIndexByte(queue, ':')+1:] }

func mappingState(m awsObject) lambda.Status { return lambda.Status(m.text("State")) }

// isActive reports whether a mapping in this state consumes its queue, or is about to.
func isActive(state lambda.Status) bool {
	return state != lambda.Disabled && state != lambda.Disabling && state != lambda.Deleting
}
