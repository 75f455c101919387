package console

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/aws/smithy-go"

	"holdfast.internal/internal/services/lambda"
)

const mappingsTarget = "/2015-03-31/event-source-mappings"

type mappingFilter struct{ Pattern string }

// mappingDefinition holds the members of an event source mapping that the forms show. UpdateEventSourceMapping keeps
// the members that a request omits.
type mappingDefinition struct {
	EventSourceARN, FunctionARN               string
	State                                     lambda.Status
	BatchSize, MaximumBatchingWindowInSeconds int
	FunctionResponseTypes                     []string
	FilterCriteria                            struct{ Filters []mappingFilter }
	ScalingConfig                             struct{ MaximumConcurrency json.Number }
}

func mappingTarget(uuid string) string { return mappingsTarget + "/" + url.PathEscape(uuid) }

func (a *api) mappingDefinition(ctx context.Context, uuid string) (m mappingDefinition, err error) {
	if err := a.REST(ctx, http.MethodGet, mappingTarget(uuid), nil, &m); err != nil {
		return m, a.routeError(err)
	}
	return m, nil
}

func (m mappingDefinition) queue() string {
	return m.EventSourceARN[strings.LastIndexByte(m.EventSourceARN, ':')+1:]
}

func (m mappingDefinition) function() string {
	_, name, _ := strings.Cut(m.FunctionARN, ":function:")
	return name
}

// isActive reports whether a mapping in this state consumes its queue, or is about to.
func isActive(state lambda.Status) bool {
	return state != lambda.Disabled && state != lambda.Disabling && state != lambda.Deleting
}

// values returns the definition as the values of the mapping form.
func (m mappingDefinition) values() map[string]string {
	values := map[string]string{
		"Queue": m.queue(), "FunctionName": m.function(), "BatchSize": strconv.Itoa(m.BatchSize),
		"MaximumBatchingWindowInSeconds": strconv.Itoa(m.MaximumBatchingWindowInSeconds),
		"MaximumConcurrency":             m.ScalingConfig.MaximumConcurrency.String(),
		"ReportBatchItemFailures":        strconv.FormatBool(len(m.FunctionResponseTypes) > 0),
	}
	var patterns []string
	for _, filter := range m.FilterCriteria.Filters {
		patterns = append(patterns, filter.Pattern)
	}
	if values["Filters"] = strings.Join(patterns, ","); len(patterns) > 1 {
		values["Filters"] = "[" + values["Filters"] + "]"
	}
	return values
}

// mappingRequest converts the given fields of the form into the members of a request.
func mappingRequest(a *api, f *resourceForm, fields map[string]string) (request map[string]any, err error) {
	request = map[string]any{}
	for name, value := range fields {
		switch name {
		case "Queue":
			request["EventSourceArn"] = a.queueARN(value)
		case "FunctionName":
			request[name] = value
		case "BatchSize", "MaximumBatchingWindowInSeconds":
			request[name], err = f.numberOf(name)
		case "MaximumConcurrency":
			scaling := map[string]any{} // an empty structure removes the option
			if request["ScalingConfig"] = scaling; value != "" {
				scaling[name], err = f.numberOf(name)
			}
		case "ReportBatchItemFailures":
			if request["FunctionResponseTypes"] = []string{}; value == "true" {
				request["FunctionResponseTypes"] = []string{name}
			}
		case "Filters":
			request["FilterCriteria"] = map[string]any{name: mappingFilters(value)}
		}
		if err != nil {
			return nil, err
		}
	}
	return request, nil
}

// mappingFilters splits a JSON array of patterns. Any other text is one pattern, which the API validates.
func mappingFilters(text string) []mappingFilter {
	var patterns []json.RawMessage
	if text != "" && json.Unmarshal([]byte(text), &patterns) != nil {
		return []mappingFilter{{text}}
	}
	filters := []mappingFilter{}
	for _, pattern := range patterns {
		filters = append(filters, mappingFilter{string(pattern)})
	}
	return filters
}

// unlessRepeated drops the error that the second request of a double click gets, if done confirms that the first
// request has made the change.
func unlessRepeated(a *api, err error, done func() bool) error {
	if err == nil {
		return nil
	}
	problem := a.routeError(err) // before done sends another request
	if e, ok := errors.AsType[smithy.APIError](err); ok && (e.ErrorCode() == "ResourceInUseException" || e.ErrorCode() == "ResourceConflictException") {
		if done() {
			return nil
		}
		if e.ErrorCode() == "ResourceInUseException" {
			problem.Text += " Try again when its previous change has finished."
		}
	}
	return problem
}
