package schedulerapi

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"strconv"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetapi"
)

// Length limits from the API model, in characters.
const (
	maxName        = 64
	maxClientToken = 64
	maxARN         = 1600
)

var (
	namePattern        = awsshape.MustPattern(`[0-9a-zA-Z-_.]+`)
	clientTokenPattern = awsshape.MustPattern(`[a-zA-Z0-9-_]+`)
)

// input holds a request's parameters and the context needed to validate them without reading cluster state.
type input struct {
	awsshape.Input
	action  string
	name    string // resource name or ARN from the URL path
	scope   arns.Scope
	account string
	offline bool // scope and account are placeholders
}

func inputOf(r *awsapi.Request) input {
	return input{awsshape.Read(r.In, errValidation), r.Action.Name, r.Format.(call).Name, r.Settings.ARNs(), r.Caller.Account, false}
}

// subject returns the schedule or group that a request names. The handler, authorization, error messages and audit log
// all use it, so they cannot disagree. key.Name is empty for a group, and key.Group.Name is empty for a listing across
// all groups. The error includes in.Err, so handlers call subject after reading all other parameters.
func (in input) subject() (key scheduler.Key, err error) {
	key.Group.Account = in.account
	switch in.action {
	case "CreateSchedule", "GetSchedule", "UpdateSchedule", "DeleteSchedule":
		key.Group.Name, key.Name = cmp.Or(in.nameMember("GroupName"), scheduler.DefaultGroup), in.pathName()
	case "ListSchedules":
		key.Group.Name = in.nameMember("GroupName")
	case "CreateScheduleGroup", "GetScheduleGroup", "DeleteScheduleGroup":
		key.Group.Name = in.pathName()
	case "TagResource", "UntagResource", "ListTagsForResource":
		key.Group.Name, err = in.taggedGroup()
	}
	return key, cmp.Or(in.Err(), err)
}

// resourceID returns the ID of the schedule that key names, or of its group if key.Name is empty.
func resourceID(key scheduler.Key) fsm.ResourceID {
	if key.Name == "" {
		return key.Group.ResourceID()
	}
	return key.ResourceID()
}

func (in input) nameMember(member string) string { return in.Matching(member, 1, maxName, namePattern) }

func (in input) pathName() string {
	if len(in.name) > maxName {
		in.Violate("Name", in.name, "have length less than or equal to "+strconv.Itoa(maxName))
	}
	in.Check("Name", in.name, namePattern)
	return in.name
}

func (in input) taggedGroup() (string, error) {
	a, _ := arns.Parse(in.name)
	switch name, isGroup := strings.CutPrefix(a.Resource, "schedule-group/"); {
	case !isGroup || a.Service != scheduler.Name || len(name) > maxName || !namePattern.Matches(name):
		return "", validationError("ResourceArn must be the ARN of a schedule group. Schedules have no tags of their own.")
	case a.Region != in.scope.Region:
		return "", targetapi.Unsupported("A schedule group in another region", "The cluster's region is "+in.scope.Region+".")
	case a.Account != in.account:
		return "", targetapi.Unsupported("A schedule group in another account", "")
	default:
		return name, nil
	}
}

func (in input) clientToken() string {
	return in.Matching("ClientToken", 1, maxClientToken, clientTokenPattern)
}

// token returns the digest of a request with a ClientToken. It covers the parameters, so a
// different request with the same ClientToken is not mistaken for a retry.
func (in input) token(clientToken string, parameters ...any) scheduler.Token {
	if clientToken == "" {
		return 0
	}
	text, _ := json.Marshal([]any{in.action, clientToken, parameters}) // marshaling plain data cannot fail
	sum := sha256.Sum256(text)
	return scheduler.Token(max(binary.BigEndian.Uint64(sum[:]), 1))
}

const (
	maxPage      = 100
	maxPageToken = 2048
)

// page reads NextToken and MaxResults. A token is valid only for the action that returned it.
func (in input) page() (from string, limit int) {
	if token := in.Text("NextToken", 1, maxPageToken); token != "" {
		var ok bool
		if from, ok = awsapi.ReadPageToken(token, in.action); !ok {
			in.Violate("NextToken", token, "be the NextToken of a previous response")
		}
	}
	return from, cmp.Or(in.Positive("MaxResults", maxPage), maxPage)
}

func writeNextToken(r *awsapi.Request, next string) {
	if next != "" {
		r.Out.Text("NextToken", awsapi.PageToken(r.Action.Name, next))
	}
}
