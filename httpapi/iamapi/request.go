package iamapi

import (
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Request holds the input, the output and the dependencies of an action.
type Request struct {
	In           wire.Input
	Out          wire.Output
	Region       string
	Partition    arns.Partition
	Account      string // the caller's account, which owns every resource that the request can name
	Caller       string // user name of the caller; empty for the account's root
	Identities   *iam.State
	StateVersion uint32
	Keyring      *keyring.Ring
	Gateway      Gateway
}

// Gateway authorizes requests and commits changes on behalf of the caller.
type Gateway interface {
	// Authorize returns an error unless the caller has the permission.
	Authorize(Permission) error
	// Update commits a change. It is called at most once per request.
	Update(iam.Update) (iam.Updated, error)
}

// call is a request that is being carried out.
type call struct {
	Request
	action     string
	conditions Permission   // condition key values from the parameters read so far
	invalid    error        // first parameter validation error
	premises   []iam.Change // preconditions that must still hold when the update is applied
}

// authorize returns any error in the parameters read so far, and otherwise authorizes an action on a resource.
func (c *call) authorize(action, arn string, tags []iam.Tag) error {
	if err := c.In.Err(); err != nil {
		c.reject(err.Error())
	}
	if c.invalid != nil {
		return c.invalid
	}
	p := c.conditions
	p.Action, p.Resource, p.ResourceTags = "iam:"+action, arn, tags
	return c.Gateway.Authorize(p)
}

// authorizeCreation authorizes the request's action and, if the request has tags, the tagging action as well.
func (c *call) authorizeCreation(arn, tagging string) error {
	if err := c.authorize(c.action, arn, nil); err != nil || len(c.conditions.RequestTags) == 0 {
		return err
	}
	return c.authorize(tagging, arn, nil)
}

func (c *call) update(change iam.Change) (iam.Updated, error) {
	return c.Gateway.Update(iam.Update{Changes: append(c.premises, change)})
}

// apply is like update, for an action without output.
func (c *call) apply(change iam.Change) error {
	_, err := c.update(change)
	return err
}

func (c *call) writeTime(name string, t iam.Time) {
	c.Out.Text(name, time.UnixMilli(int64(t)).UTC().Format(time.RFC3339))
}
