package eventsapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/events"
)

func tagResource(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("Tags")
	return changeTags(r, in, events.TagChange{Set: in.Tags()})
}

func untagResource(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("TagKeys")
	return changeTags(r, in, events.TagChange{Remove: in.TagKeys()})
}

func changeTags(r *awsapi.Request, in input, change events.TagChange) error {
	s, err := in.subject()
	switch err = cmp.Or(err, awsshape.CheckTags(change.Set, errValidation)); {
	case err != nil:
	case s.isBus():
		_, err = awsapi.Do[any](r, events.TagBus{BusKey: s.Bus, TagChange: change})
	default:
		_, err = awsapi.Do[any](r, events.TagRule{RuleKey: s.RuleKey, TagChange: change})
	}
	return err
}

func listTagsForResource(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err != nil {
		return err
	}
	if s.isBus() {
		b, err := awsapi.Do[events.Bus](r, events.GetBus{BusKey: s.Bus})
		awsshape.Write(r).Tags(b.Tags)
		return err
	}
	rule, err := awsapi.Do[events.Rule](r, events.GetRule(s))
	awsshape.Write(r).Tags(rule.Tags)
	return err
}
