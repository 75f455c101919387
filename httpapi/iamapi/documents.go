package iamapi

import (
	"net/url"
	"strings"

	"holdfast.internal/policy"
)

// checkDocument makes the check that apply leaves to whoever proposes a policy.
func checkDocument(document string) error {
	if _, err := policy.ParseIdentity(document); err != nil {
		return &Error{malformedPolicy, err.Error()}
	}
	return nil
}

// writeDocument percent-encodes by RFC 3986, as AWS does: botocore does not take + for a blank.
func (c *call) writeDocument(name, document string) {
	c.Out.Text(name, strings.ReplaceAll(url.QueryEscape(document), "+", "%20"))
}
