package logsapi

import (
	"fmt"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/logs"
	"holdfast.internal/policy"
)

const (
	maxTagKey   = 128
	maxTagValue = 256
)

func (c *call) readTags() {
	switch c.Action.Name {
	case "UntagResource":
		c.tagKeys = c.in.Texts("tagKeys", logs.MaxTags, 1, maxTagKey)
		return
	case "UntagLogGroup":
		c.tagKeys = c.in.Texts("tags", logs.MaxTags, 1, maxTagKey)
		return
	}
	for i, pair := range c.in.TextMap("tags") {
		if i == logs.MaxTags || pair.Key == "" || utf8.RuneCountInString(pair.Key) > maxTagKey || utf8.RuneCountInString(pair.Value) > maxTagValue {
			c.in.Violate("tags", awsapi.Bounded(pair.Key),
				fmt.Sprintf("have at most %d entries, with keys of 1 to %d and values of up to %d characters", logs.MaxTags, maxTagKey, maxTagValue))
			return
		}
		c.tags = append(c.tags, policy.Tag{Key: pair.Key, Value: pair.Value})
	}
}

func tagResource(c *call) error { return c.do(logs.Tag{Key: c.key, Set: c.tags}) }

func untagResource(c *call) error { return c.do(logs.Tag{Key: c.key, Remove: c.tagKeys}) }

func listTags(c *call) error {
	found, err := c.find()
	if err == nil {
		writeTags(c.Request, found.Tags)
	}
	return err
}

func writeTags(r *awsapi.Request, tags []policy.Tag) {
	member := wire.Map{JSON: "tags"}
	r.Out.OpenMap(member)
	for _, t := range tags {
		r.Out.Pair(member, t.Key, t.Value)
	}
	r.Out.CloseMap(member)
}
