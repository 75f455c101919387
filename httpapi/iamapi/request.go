package iamapi

import (
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
)

// Request is what an action works with.
type Request struct {
	In         wire.Input
	Out        wire.Output
	Region     string
	Partition  arns.Partition
	Account    string // of the caller, and of all that it can name
	Caller     string // name of the user; empty for the account's root
	Identities *iam.State
	Keyring    *keyring.Ring
	Gateway    Gateway
}

// Gateway acts for the caller.
type Gateway interface {
	// Authorize returns an error unless the caller has the permission.
	Authorize(Permission) error
	// Update is called at most once.
	Update(iam.Update) (iam.Updated, error)
}

// call is a request that is being carried out.
type call struct {
	Request
	action     string
	conditions Permission   // the values that the parameters read so far have given
	invalid    error        // the first fault in those parameters
	premises   []iam.Change // what has to be so still when the update is applied
}

// authorize ends the reading of parameters, and asks for an action on a resource.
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

// authorizeCreation asks for the action, and for the one that tags if the request has tags.
func (c *call) authorizeCreation(arn, tagging string) error {
	if err := c.authorize(c.action, arn, nil); err != nil || len(c.conditions.RequestTags) == 0 {
		return err
	}
	return c.authorize(tagging, arn, nil)
}

func (c *call) update(change iam.Change) (iam.Updated, error) {
	return c.Gateway.Update(iam.Update{Changes: append(c.premises, change)})
}

// apply is update for an action without output.
func (c *call) apply(change iam.Change) error {
	_, err := c.update(change)
	return err
}

func (c *call) writeTime(name string, t iam.Time) {
	c.Out.Text(name, time.UnixMilli(int64(t)).UTC().Format(time.RFC3339))
}
