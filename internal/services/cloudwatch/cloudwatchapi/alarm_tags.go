package cloudwatchapi

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/policy"
)

var errNoSuchResource = errResourceNotFoundException.With("The alarm does not exist.")

// readTaggedKey returns the key of the alarm named by ResourceARN, which must be in the caller's account.
func readTaggedKey(r *awsapi.Request, in awsshape.Input) (cloudwatch.Key, error) {
	in.Require("ResourceARN")
	a, isARN := arns.Parse(in.Text("ResourceARN", 1, maxARN))
	switch name, isAlarm := strings.CutPrefix(a.Resource, "alarm:"); {
	case !isARN || a.Service != cloudwatch.Name || !isAlarm || name == "":
		return cloudwatch.Key{}, errInvalidParameter.With("The parameter ResourceARN must be the ARN of an alarm.")
	case a.Region != r.Settings.Region || a.Account != r.Caller.Account:
		return cloudwatch.Key{}, errNoSuchResource
	default:
		return cloudwatch.Key{Account: a.Account, Name: name}, nil
	}
}

func listTagsForResource(r *awsapi.Request) error {
	in := inputOf(r)
	key, err := readTaggedKey(r, in)
	if err := cmp.Or(in.Err(), err); err != nil {
		return err
	}
	a, err := awsapi.Do[cloudwatch.Alarm](r, cloudwatch.GetAlarm{Key: key})
	if err != nil && !hasCode(err, cloudwatch.NotFound) { // as in AWS, a deleted alarm has no tags
		return err
	}
	awsshape.Write(r).Tags(a.Tags)
	return nil
}

func tagResource(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("Tags")
	return changeTags(r, in, in.Tags(), nil)
}

func untagResource(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("TagKeys")
	return changeTags(r, in, nil, in.TagKeys())
}

func changeTags(r *awsapi.Request, in awsshape.Input, set []policy.Tag, remove []string) error {
	key, err := readTaggedKey(r, in)
	if err := cmp.Or(in.Err(), err, awsshape.CheckTags(set, errInvalidParameter)); err != nil {
		return err
	}
	if _, err = awsapi.Do[any](r, cloudwatch.TagAlarm{Key: key, Set: set, Remove: remove}); hasCode(err, cloudwatch.NotFound) {
		return errNoSuchResource
	}
	return err
}
