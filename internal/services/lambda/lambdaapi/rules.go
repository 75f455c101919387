package lambdaapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func conditionKey(r *awsapi.Request, key string) string {
	if key == "lambda:functionarn" {
		return callOf(r).functionARN
	}
	return ""
}

// noteFunction sets the condition key lambda:FunctionArn. An empty function removes it.
func noteFunction(r *awsapi.Request, function string) {
	if callOf(r).functionARN = ""; function != "" {
		callOf(r).functionARN = functionARN(r, function)
	}
}

// mayConsume checks that the caller has the queue permissions that AWS requires of a function's execution role.
func mayConsume(r *awsapi.Request, queue sqs.QueueKey) error {
	for _, action := range lambda.QueueActions {
		if err := r.AuthorizeResource(action, raftfsm.QueueResource(queue), false); err != nil {
			return err
		}
	}
	return nil
}

func mayCreate(r *awsapi.Request, action string) error {
	in := &callOf(r).body
	noteFunction(r, localFunction(r, valueOr(in.FunctionName, "")))
	r.NoteTags(sortedTags(in.Tags))
	if err := awsapi.OnAccount(r, action); err != nil {
		return err
	}
	if len(in.Tags) > 0 {
		anyMapping := lambda.Key{Account: r.Caller.Account, UUID: "*"}
		if err := r.Authorize("lambda:TagResource", &policy.Resource{ARN: anyMapping.ARN(r.Settings.ARNs()), Account: anyMapping.Account}, nil); err != nil {
			return err
		}
	}
	if err := awsapi.MayReachFunction(r, callOf(r).functionARN); err != nil {
		return err
	}
	if queue, err := sourceQueue(r, in.EventSourceARN); err == nil { // an invalid source is rejected later, by createMapping
		return mayConsume(r, queue)
	}
	return nil
}

// onMapping authorizes an action on the mapping in the path, with its function as a condition key.
func onMapping(r *awsapi.Request, action string) error {
	if !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	c, key := callOf(r), pathKey(r)
	c.authorized, c.functionARN = nil, ""
	switch found, err := r.Inspect(lambda.GetMapping{Key: key}); {
	case err == nil:
		c.authorized = new(found.Result.(lambda.Mapping))
		noteFunction(r, c.authorized.Function)
	case !hasCode(err, lambda.NotFound):
		return err
	}
	return r.AuthorizeResource(action, raftfsm.KeyOf(key.ResourceID()), false)
}

// mayUpdate authorizes the update for both the old and the new function. A caller who is denied a function can neither
// point a mapping at that function nor enable a mapping that invokes it.
func mayUpdate(r *awsapi.Request, action string) error {
	c := callOf(r)
	if err := onMapping(r, action); err != nil || c.authorized == nil {
		return err
	}
	if name := c.body.FunctionName; name != nil {
		noteFunction(r, localFunction(r, *name))
		if err := r.AuthorizeResource(action, raftfsm.KeyOf(c.authorized.ResourceID()), false); err != nil {
			return err
		}
	}
	if c.functionARN != functionARN(r, c.authorized.Function) || !c.authorized.Enabled && valueOr(c.body.Enabled, false) {
		if err := awsapi.MayReachFunction(r, c.functionARN); err != nil {
			return err
		}
	}
	return mayConsume(r, c.authorized.Queue())
}

// writer returns the caller's identity, to be stored as Mapping.Writer.
func writer(r *awsapi.Request) policy.Identity {
	if !r.Caller.Signed {
		return *policy.RootIn(r.Settings.Partition, r.Caller.Account)
	}
	w := *r.Identity()
	w.Policies = nil
	return w
}

func onTags(r *awsapi.Request, action string) error {
	if callOf(r).function != nil {
		return onFunctionTags(r, action)
	}
	key, err := taggedKey(r)
	if err != nil || !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	switch r.Action.Name {
	case "TagResource":
		r.NoteTags(sortedTags(callOf(r).body.Tags))
	case "UntagResource":
		r.NoteTagKeys(callOf(r).Query["tagKeys"])
	}
	return r.AuthorizeResource(action, raftfsm.KeyOf(key.ResourceID()), false)
}
