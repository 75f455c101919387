package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Facts supplies the condition keys that vary between requests, such as aws:SourceIp. Keys that describe the caller or
// the resource come from the Query, and cannot be overridden.
type Facts interface {
	// Values returns the values of key, which is in lower case, or none if the request lacks the key.
	Values(key string) []string
}

// fact caches the values that Facts returned for a key, so that time keys stay constant during a decision.
type fact struct {
	key    string
	values []string
}

// Values returns the values of any condition key (IAM user guide, "AWS global condition context keys").
func (q *inquiry) Values(key string) []string {
	key = unicode15.ToLower(key)
	if name, ok := strings.CutPrefix(key, "aws:principaltag/"); ok {
		return TagValues(q.Caller.Tags, name)
	}
	if name, ok := strings.CutPrefix(key, "aws:resourcetag/"); ok {
		q.readTags = true
		return TagValues(q.Resource.Tags, name)
	}
	if value, ok := q.property(key); ok {
		if value == "" {
			return nil
		}
		return []string{value}
	}
	if i := slices.IndexFunc(q.read, func(f fact) bool { return f.key == key }); i >= 0 {
		return q.read[i].values
	}
	q.readClock = q.readClock || Condition{Key: key}.timed()
	values := q.fact(key)
	q.read = append(q.read, fact{key, values})
	return values
}

func (q *Query) fact(key string) []string {
	if q.Facts == nil {
		return nil
	}
	return q.Facts.Values(key)
}

// property returns the value of a key that describes the caller or resource, or "" if it is not set. ok is false for
// all other keys.
func (q *Query) property(key string) (value string, ok bool) {
	switch key {
	case "aws:principalarn":
		return q.Caller.ARN, true
	case "aws:principalaccount":
		return q.Caller.Account, true
	case "aws:userid":
		return q.Caller.ID, true
	case "aws:username":
		return q.Caller.Name, true
	case "aws:resourceaccount":
		return q.Resource.Account, true
	case "aws:viaawsservice":
		return "false", true
	case "aws:principalisawsservice":
		if q.Caller.isAnonymous() {
			return "", true
		}
		return "false", true
	case "aws:principaltype":
		switch {
		case q.Caller.isAnonymous():
			return "Anonymous", true
		case q.Caller.Session != "":
			return "AssumedRole", true
		case q.Caller.Name != "":
			return "User", true
		}
		return "Account", true
	}
	return "", false
}

// TagValues returns the values of the tags whose key is name. The match is case-insensitive, so several tags may match.
func TagValues(tags []Tag, name string) (values []string) {
	name = unicode15.ToLower(name)
	for _, t := range tags {
		if key := unicode15.ToLower(t.Key); key == name {
			values = append(values, t.Value)
		}
	}
	return values
}
