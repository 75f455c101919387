package logsapi

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/logs"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

const (
	maxGroupName  = 512
	maxSourceName = 60
	maxARN        = 2048
)

var (
	groupPattern  = awsshape.MustPattern(`[\.\-_/#A-Za-z0-9]+`)
	sourcePattern = awsshape.MustPattern(`[\w-]*`)
)

// call is a request about one resource.
type call struct {
	*awsapi.Request
	in      awsshape.Input
	key     logs.Key
	tags    []policy.Tag // that the request sets
	tagKeys []string     // that the request removes
}

// action returns an action on the resource that locate reads from the request.
func action(name string, locate func(*call) (fsm.ResourceType, string), run func(*call) error) awsapi.Action {
	read := func(r *awsapi.Request) (*call, error) {
		c := &call{Request: r, in: awsshape.Read(r.In, errInvalid), key: logs.Key{Account: r.Caller.Account}}
		c.key.Type, c.key.Name = locate(c)
		c.readTags()
		return c, cmp.Or(c.in.Err(), awsshape.CheckTags(c.tags, errInvalid))
	}
	return awsapi.Action{
		Name: name, Output: true,
		Rule: func(r *awsapi.Request, permission string) error {
			c, err := read(r)
			if err != nil {
				return awsapi.OnNothing(r, permission)
			}
			if r.NoteTags(c.tags); len(c.tagKeys) > 0 {
				r.NoteTagKeys(c.tagKeys)
			}
			resource, arn := r.State.Resource(raftfsm.KeyOf(c.key.ResourceID())), c.key.PolicyARN(r.Settings.ARNs())
			if err := r.AuthorizeAs(permission, resource, arn); err != nil || len(c.tags) == 0 || name == "TagLogGroup" {
				return err
			}
			return r.AuthorizeAs("logs:TagResource", resource, arn)
		},
		Run: func(r *awsapi.Request) error {
			c, err := read(r)
			if err != nil {
				return err
			}
			return run(c)
		},
	}
}

func groupName(c *call) (fsm.ResourceType, string) {
	c.in.Require("logGroupName")
	return logs.Group, c.in.Matching("logGroupName", 1, maxGroupName, groupPattern)
}

func sourceName(c *call) (fsm.ResourceType, string) {
	c.in.Require("name")
	return logs.Source, c.in.Matching("name", 1, maxSourceName, sourcePattern)
}

func resourceARN(c *call) (fsm.ResourceType, string) {
	text := c.in.Text("resourceArn", 1, maxARN)
	if a, ok := arns.Parse(text); ok && a.Service == logs.Name && a.Region == c.Settings.Region && a.Account == c.key.Account {
		switch kind, name, _ := strings.Cut(strings.TrimSuffix(a.Resource, ":*"), ":"); {
		case name == "":
		case kind == "log-group":
			return logs.Group, name
		case kind == "delivery-source":
			return logs.Source, name
		}
	}
	c.in.Violate("resourceArn", awsapi.Bounded(text), "be a log group or delivery source in the caller's account and region")
	return logs.Group, ""
}

// do applies a command that has no result.
func (c *call) do(command any) error {
	if err := c.in.Err(); err != nil {
		return err
	}
	_, err := awsapi.Do[any](c.Request, command)
	return err
}

// find reads the call's resource.
func (c *call) find() (found *logs.Resource, err error) {
	err = c.View(raftfsm.KeyOf(c.key.ResourceID()), func(v raftfsm.View) { found = logs.StateOf(v).Find(c.key) })
	if err == nil && found == nil {
		err = &logs.Error{Code: logs.NotFound}
	}
	return found, err
}

func deleteResource(c *call) error { return c.do(logs.Delete{Key: c.key}) }
