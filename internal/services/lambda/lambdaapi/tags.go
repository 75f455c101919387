package lambdaapi

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/policy"
)

// The maximum lengths of a tag's key and value, in characters.
const (
	maxTagKey   = 128
	maxTagValue = 256
)

// taggedKey returns the key of the mapping whose ARN is in the URL path.
func taggedKey(r *awsapi.Request) (lambda.Key, error) {
	a, isARN := arns.Parse(callOf(r).Name)
	id, isMapping := strings.CutPrefix(a.Resource, "event-source-mapping:")
	if !isARN || a.Service != lambda.Name || !isMapping {
		return lambda.Key{}, errInvalidParameter.With("Only functions and event source mappings can have tags.")
	}
	if _, ok := wire.ParseUUID(id); !ok || a.Region != r.Settings.Region || a.Account != r.Caller.Account {
		return lambda.Key{}, &lambda.Error{Code: lambda.NotFound}
	}
	return lambda.Key{Account: a.Account, UUID: id}, nil
}

// tags returns the tags in the request's body.
func (c *call) tags() map[string]string {
	if c.function != nil {
		return c.function.Tags
	}
	return c.body.Tags
}

func sortedTags(values map[string]string) (tags []policy.Tag) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		tags = append(tags, policy.Tag{Key: key, Value: values[key]})
	}
	return tags
}

func checkedTags(values map[string]string) ([]policy.Tag, error) {
	if len(values) > lambda.MaxTags {
		return nil, &lambda.Error{Code: lambda.TooManyTags}
	}
	tags := sortedTags(values)
	for _, t := range tags {
		switch {
		case t.Key == "" || utf8.RuneCountInString(t.Key) > maxTagKey || utf8.RuneCountInString(t.Value) > maxTagValue:
			return nil, errInvalidParameter.With(fmt.Sprintf("A tag key must have 1 to %d characters, and a value at most %d.", maxTagKey, maxTagValue))
		case strings.HasPrefix(strings.ToLower(t.Key), "aws:"):
			return nil, errInvalidParameter.With("Tag keys that begin with aws: are reserved.")
		}
	}
	return tags, nil
}

func listTags(r *awsapi.Request) error {
	if callOf(r).function != nil {
		return listFunctionTags(r)
	}
	key, err := taggedKey(r)
	if err != nil {
		return err
	}
	m, err := awsapi.Do[lambda.Mapping](r, lambda.GetMapping{Key: key})
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, struct{ Tags map[string]string }{tagMap(m.Tags)})
}

func listFunctionTags(r *awsapi.Request) error {
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, struct{ Tags map[string]string }{tagMap(d.Tags)})
}

func tagMap(tags []policy.Tag) map[string]string {
	values := map[string]string{}
	for _, t := range tags {
		values[t.Key] = t.Value
	}
	return values
}

func tagResource(r *awsapi.Request) error {
	values := callOf(r).tags()
	var v violations
	v.required("tags", values != nil)
	tags, err := checkedTags(values)
	if err := cmp.Or(v.err(), err); err != nil {
		return err
	}
	return changeTags(r, tags, nil)
}

func untagResource(r *awsapi.Request) error {
	keys := callOf(r).Query["tagKeys"]
	var v violations
	if v.required("tagKeys", keys != nil); len(v) > 0 {
		return v.err()
	}
	return changeTags(r, nil, keys)
}

func changeTags(r *awsapi.Request, set []policy.Tag, remove []string) error {
	if callOf(r).function != nil {
		return changeFunctionTags(r, set, remove)
	}
	key, err := taggedKey(r)
	if err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, lambda.TagMapping{Key: key, Set: set, Remove: remove}); err != nil {
		return err
	}
	return respond(r, http.StatusNoContent, nil)
}

func changeFunctionTags(r *awsapi.Request, set []policy.Tag, remove []string) error {
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	d.Tags = fsm.MergeTags(d.Tags, set, remove)
	return d.saveAndRespond(r, http.StatusNoContent, nil)
}
