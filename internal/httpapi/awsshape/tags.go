package awsshape

import (
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
)

// The limits that most AWS services have. The lengths are in characters.
const (
	maxTags     = 50
	maxTagKey   = 128
	maxTagValue = 256
)

// Tags reads the member Tags, a list of structures with Key and Value.
func (in Input) Tags() (tags []policy.Tag) {
	for _, tag := range in.Structures("Tags", maxTags) {
		tag.Require("Key", "Value")
		tags = append(tags, policy.Tag{Key: tag.Text("Key", 1, maxTagKey), Value: tag.Text("Value", 0, maxTagValue)})
	}
	return tags
}

// TagKeys reads the member TagKeys.
func (in Input) TagKeys() []string { return in.Texts("TagKeys", maxTags, 1, maxTagKey) }

// CheckTags rejects reserved and repeated keys, with the code and status of invalid.
func CheckTags(tags []policy.Tag, invalid awsapi.Error) error {
	for i, tag := range tags {
		switch {
		case strings.HasPrefix(strings.ToLower(tag.Key), "aws:"):
			return invalid.With("Tag keys that begin with aws: are reserved.")
		case slices.ContainsFunc(tags[:i], func(earlier policy.Tag) bool { return earlier.Key == tag.Key }):
			return invalid.With("The tag key " + tag.Key + " is repeated.")
		}
	}
	return nil
}

// Tags writes the member Tags.
func (o Output) Tags(tags []policy.Tag) {
	WriteList(o, "Tags", tags, func(tag policy.Tag) {
		o.Text("Key", tag.Key)
		o.Text("Value", tag.Value)
	})
}
