package resources

// Alarms, buses, rules and schedules are declared with the members of the request that creates them. This file
// has the steps that they share.

import (
	"context"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var word = regexp.MustCompile(`\w+`)

// memberOfWord maps words in API error messages to the member that they refer to, where the names differ.
var memberOfWord = map[string]string{"timezone": "ScheduleExpressionTimezone", "InputTemplate": "InputTransformer"}

// checkRequest runs the API's validation. An error is reported at the line of the first member that its text names.
func (p *parser) checkRequest(r *resource, members []entry, request any, check func(request []byte) error) {
	encoded, _ := json.Marshal(request) // requests contain only values that JSON can encode
	err := check(encoded)
	if err == nil {
		return
	}
	line, words := r.line, append(word.FindAllString(explain(err), -1), "")
	for i := range len(words) - 1 {
		isNamed := func(e entry) bool { // the message may spell a member as two words, as in "Event pattern"
			return strings.EqualFold(e.key, words[i]) || strings.EqualFold(e.key, words[i]+words[i+1]) || e.key == memberOfWord[words[i]]
		}
		if named := slices.IndexFunc(members, isNamed); named >= 0 {
			line = members[named].line
			break
		}
	}
	p.failf(line, "%s: %s", r.label, explainValue(string(encoded), err))
}

// parseRequestTags reads the "tags" member, if present. The individual tags are validated later, by checkRequest.
//
//nolint:unparam // each service has its own limit
func (p *parser) parseRequestTags(members map[string]entry, what string, limit int) map[string]string {
	e, ok := members["tags"]
	if !ok {
		return nil
	}
	return p.parseTags(e, what, limit, func(_, _ string) error { return nil })
}

const conflictCode, notFoundCode = "ResourceConflictException", "ResourceNotFoundException"

// existsCodes are the error codes of a create request after another client has created the resource.
var existsCodes = []string{"ResourceAlreadyExistsException", "ConflictException", "EntityAlreadyExists", conflictCode}

func isNotFound(err error) bool { return errorCode(err) == notFoundCode }

// reconcile reads a resource, and then creates or updates it. If the resource is missing, read returns nil
// or a ResourceNotFoundException.
func reconcile[T any](a *applier, o *outcome, read func() (*T, error), create func() error, update func(have *T) error) error {
	have, err := read()
	if have == nil && err == nil || isNotFound(err) {
		var createErr error
		if !a.DryRun {
			createErr = create()
		}
		if !slices.Contains(existsCodes, errorCode(createErr)) {
			o.created, o.done = createErr == nil, createErr == nil
			return createErr
		}
		if have, err = read(); have == nil && err == nil || isNotFound(err) {
			return createErr
		}
	}
	if err == nil {
		err = update(have)
	}
	o.done = err == nil
	return err
}

// memberTexts returns the members of a structure that are set: a string as it is, and anything else as JSON.
func memberTexts(s any) map[string]string {
	members := jsonMembers(s)
	for name, value := range members {
		var text string
		if json.Unmarshal([]byte(value), &text) == nil {
			members[name] = text
		}
	}
	return members
}

// allDifferences is like differences, but also lists members missing from want, for requests that replace everything.
func allDifferences(have, want map[string]string) []Difference {
	wanted := map[string]string{}
	for name := range have {
		wanted[name] = ""
	}
	maps.Copy(wanted, want)
	return differences(have, wanted)
}

type tag struct{ Key, Value string }

func tagList(tags map[string]string) (list []tag) {
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		list = append(list, tag{key, tags[key]})
	}
	return list
}

// tagger reads and adds the tags of one resource.
type tagger struct {
	list func(out any) error
	add  func(tags []tag) error
}

// jsonTagger is the tagger of CloudWatch and EventBridge, which have the same actions for tags.
func jsonTagger(ctx context.Context, call func(ctx context.Context, action string, in, out any) error, arn string) tagger {
	return tagger{
		list: func(out any) error { return call(ctx, "ListTagsForResource", map[string]any{"ResourceARN": arn}, out) },
		add: func(tags []tag) error {
			return call(ctx, "TagResource", map[string]any{"ResourceARN": arn, "Tags": tags}, nil)
		},
	}
}

func (a *applier) applyTags(o *outcome, want map[string]string, t tagger) error {
	if len(want) == 0 {
		return nil
	}
	var listed struct{ Tags []tag }
	if err := t.list(&listed); err != nil {
		return err
	}
	have := map[string]string{}
	for _, tag := range listed.Tags {
		have[tag.Key] = tag.Value
	}
	return a.write(o, tagDifferences(have, want), func() error { return t.add(tagList(want)) })
}
