package httpapi

import (
	"strconv"
	"strings"
	"time"

	"holdfast.internal/policy"
	"holdfast.internal/sns"
)

// requestFacts works out a condition key when a policy asks for it, which most never do.
type requestFacts struct{ *request }

// Values implements policy.Facts.
func (r requestFacts) Values(key string) []string {
	if name, ok := strings.CutPrefix(key, "aws:requesttag/"); ok {
		return policy.TagValues(r.decision.tags, name)
	}
	if key == "aws:tagkeys" {
		return r.decision.tagKeys
	}
	if value := r.value(key); value != "" {
		return []string{value}
	}
	return nil
}

func (r requestFacts) value(key string) string {
	switch key {
	case "aws:sourceip":
		return r.sourceIP()
	case "aws:securetransport":
		return strconv.FormatBool(r.secure())
	case "aws:useragent":
		return string(r.http.UserAgent())
	case "aws:currenttime":
		return time.UnixMilli(int64(r.server.broker.Now())).UTC().Format(time.RFC3339)
	case "aws:epochtime":
		return strconv.FormatInt(int64(r.server.broker.Now())/1000, 10)
	case "aws:requestedregion":
		return r.settings.Region
	case "sns:protocol":
		if protocol := sns.ParseProtocol(r.ofSubscribe("Protocol")); protocol != 0 {
			return protocol.String()
		}
	case "sns:endpoint":
		return r.ofSubscribe("Endpoint")
	}
	return ""
}

// ofSubscribe is a parameter of Subscribe. Other actions ignore it, so there it proves nothing.
func (r requestFacts) ofSubscribe(parameter string) (text string) {
	if r.name == "Subscribe" {
		text, _ = r.in.Text(parameter)
	}
	return text
}

// noteTags makes the tags that a request sets known to policies.
func (r *request) noteTags(tags []policy.Tag) {
	r.decision.tags = tags
	for _, t := range tags {
		r.decision.tagKeys = append(r.decision.tagKeys, t.Key)
	}
}
