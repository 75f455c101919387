package awsapi

import (
	"strconv"
	"strings"
	"time"

	"holdfast.internal/policy"
)

// requestFacts computes a request's condition keys on demand, because most policies use none.
type requestFacts struct{ *Request }

// Values implements policy.Facts.
func (r requestFacts) Values(key string) []string {
	if name, ok := strings.CutPrefix(key, "aws:requesttag/"); ok {
		return policy.TagValues(r.decision.tags, name)
	}
	if key == "aws:tagkeys" {
		return r.decision.tagKeys
	}
	if key == r.decision.listKey {
		return r.decision.listValues
	}
	if entry := r.decision.entry; entry != nil {
		if values := entry.Values(key); values != nil {
			return values
		}
	}
	if value := r.value(key); value != "" {
		return []string{value}
	}
	if session := r.Caller.session; session != nil {
		return session.Facts.Values(key)
	}
	return nil
}

func (r requestFacts) value(key string) string {
	switch key {
	case "aws:sourceip":
		return r.SourceIP()
	case "aws:securetransport":
		return strconv.FormatBool(r.Secure())
	case "aws:useragent":
		return string(r.HTTP.UserAgent())
	case "aws:currenttime":
		return time.UnixMilli(int64(r.server.broker.Now())).UTC().Format(time.RFC3339)
	case "aws:epochtime":
		return strconv.FormatInt(int64(r.server.broker.Now())/1000, 10)
	case "aws:requestedregion":
		return r.Settings.Region
	}
	if r.Service.ConditionKey == nil {
		return ""
	}
	return r.Service.ConditionKey(r.Request, key)
}

// NoteTagKeys supplies the aws:TagKeys condition key for a request that removes tags.
func (r *Request) NoteTagKeys(keys []string) { r.decision.tagKeys = keys }

// NoteTags supplies the aws:RequestTag and aws:TagKeys condition keys for a request that sets tags.
func (r *Request) NoteTags(tags []policy.Tag) {
	r.decision.tags = tags
	for _, t := range tags {
		r.decision.tagKeys = append(r.decision.tagKeys, t.Key)
	}
}

// NoteEntry supplies the condition keys of one batch entry to the authorization checks that follow.
func (r *Request) NoteEntry(keys policy.Facts) { r.decision.entry = keys }

// NoteList supplies a multivalued condition key, whose name must be in lower case. A request has at most one.
func (r *Request) NoteList(key string, values []string) {
	r.decision.listKey, r.decision.listValues = key, values
}
