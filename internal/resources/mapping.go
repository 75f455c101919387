package resources

import (
	"encoding/json"
	"time"

	"holdfast.internal/internal/services/lambda"
)

// sourceMapping is an event source mapping, identified by its queue and function. Its attribute values are JSON.
type sourceMapping struct {
	resource
	queue, function string
	declared        map[string]int // the line of each mapping of the queue, by function
}

// mappingSettings are the members of Lambda's API that a file can declare.
type mappingSettings struct {
	Enabled                        bool
	BatchSize                      int
	MaximumBatchingWindowInSeconds int
	FunctionResponseTypes          []string
	ScalingConfig                  struct {
		MaximumConcurrency int `json:",omitempty"`
	}
	FilterCriteria struct {
		Filters []mappingFilter `json:",omitempty"`
	}
}

type mappingFilter struct{ Pattern string }

// attributes returns the canonical JSON of each member.
func (s mappingSettings) attributes() map[string]string {
	s.FunctionResponseTypes = append([]string{}, s.FunctionResponseTypes...) // in an update, null would mean unchanged
	return jsonMembers(s)
}

// jsonMembers returns the JSON of each member of a structure.
func jsonMembers(s any) map[string]string {
	var members map[string]json.RawMessage
	encoded, _ := json.Marshal(s) // marshaling and unmarshaling cannot fail for these types
	_ = json.Unmarshal(encoded, &members)
	attributes := map[string]string{}
	for name, value := range members {
		attributes[name] = string(value)
	}
	return attributes
}

// config converts the settings to the lambda.Config that the API validates.
func (s mappingSettings) config(function string) lambda.Config {
	c := lambda.Config{
		Function: function, BatchSize: s.BatchSize, MaximumConcurrency: s.ScalingConfig.MaximumConcurrency,
		BatchingWindow: time.Duration(s.MaximumBatchingWindowInSeconds) * time.Second,
	}
	for _, f := range s.FilterCriteria.Filters {
		c.Filters = append(c.Filters, f.Pattern)
	}
	return c
}
