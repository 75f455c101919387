package policy

import (
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Facts has the condition keys that differ from one request to the next, such as aws:SourceIp.
// Those of the caller and of the resource come from the Query, and cannot be overridden.
type Facts interface {
	// Values are those of a key in lower case; none if the request lacks it.
	Values(key string) []string
}

// fact is a key of Facts with the values that it had. They hold for the whole decision, though
// the clock goes on.
type fact struct {
	key    string
	values []string
}

// Values are those of any condition key (IAM user guide, "AWS global condition context keys").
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

// property is the value of a key that follows from caller or resource; empty if they have none.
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
		case q.Caller.isUser():
			return "User", true
		}
		return "Account", true
	}
	return "", false
}

// TagValues are the values of the tags that a condition key means. Case does not count in its
// name, so there may be several.
func TagValues(tags []Tag, name string) (values []string) {
	name = unicode15.ToLower(name)
	for _, t := range tags {
		if key := unicode15.ToLower(t.Key); key == name {
			values = append(values, t.Value)
		}
	}
	return values
}
