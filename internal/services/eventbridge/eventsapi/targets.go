package eventsapi

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetapi"
)

// Limits from AWS's API model.
const (
	maxTargetsInRequest = 100
	maxGroupID          = 100
)

func readPutTargets(in input) (events.PutTargets, error) {
	items := in.Structures("Targets", maxTargetsInRequest)
	requireItems(in, "Targets", len(items))
	s, err := in.subject()
	c := events.PutTargets{RuleKey: s.RuleKey}
	if len(items) > events.MaxTargets {
		return c, cmp.Or[error](err, &events.Error{Code: events.TooManyTargets})
	}
	for _, item := range items {
		t, targetErr := readTarget(in, item)
		err = cmp.Or(err, targetErr)
		if slices.ContainsFunc(c.Targets, func(earlier events.TargetConfig) bool { return earlier.ID == t.ID }) {
			err = cmp.Or(err, validationError("More than one target has the Id %s.", t.ID))
		}
		if d := target.ParseDestination(t.ARN); d.Kind == target.Bus && d.Name == s.Bus.Name {
			err = cmp.Or(err, validationError("Source EventBus and Target EventBus must not be the same."))
		}
		c.Targets = append(c.Targets, t)
	}
	return c, cmp.Or(in.Err(), err)
}

// requireItems records a validation error if a list is absent or empty. A list that is too long also reads as empty,
// but has already recorded its own error.
func requireItems(in input, member string, items int) {
	if in.Require(member); items == 0 && in.Err() == nil {
		in.Violate(member, "[]", "have length greater than or equal to 1")
	}
}

// readTarget reads one of the request's targets. An error from in.Err takes precedence over the returned error.
func readTarget(in input, item awsshape.Input) (events.TargetConfig, error) {
	item.Require("Id", "Arn")
	t := events.TargetConfig{ID: item.Matching("Id", 1, maxName, namePattern), GivenRoleARN: item.Text("RoleArn", 1, maxARN)}
	given := readSpec(item)
	t.HasMaxRetries, t.HasMaxAge = given.MaxRetries != nil, given.MaxAgeSeconds != nil
	var specErr, inputErr error
	t.Spec, specErr = targetapi.Parse(given, in.scope, in.account)
	t.CheckPolicy = t.GivenRoleARN == ""
	t.Input, inputErr = readInput(item, t.ID)
	if t.Input.Kind != eventrule.WholeEvent && target.ParseDestination(t.ARN).Kind == target.Bus {
		inputErr = validationError("Modifying the input for target %s is not supported. An event bus gets the whole event.", t.ID)
	}
	return t, cmp.Or(checkParameters(item), specErr, inputErr)
}

func readSpec(item awsshape.Input) targetapi.Spec {
	sqs, _ := item.Structure("SqsParameters")
	s := targetapi.Spec{ARN: item.Text("Arn", 1, maxARN), DeadLetterARN: readDeadLetterARN(item), GroupID: sqs.Text("MessageGroupId", 0, maxGroupID)}
	retry, _ := item.Structure("RetryPolicy")
	if retry.Has("MaximumRetryAttempts") {
		s.MaxRetries = new(retry.Int("MaximumRetryAttempts", 0, target.MaxRetries))
	}
	if retry.Has("MaximumEventAgeInSeconds") {
		s.MaxAgeSeconds = new(retry.Int("MaximumEventAgeInSeconds", target.MinAgeSeconds, target.MaxAgeSeconds))
	}
	return s
}

func checkParameters(item awsshape.Input) error {
	for _, p := range unsupportedParameters {
		if item.Has(p.name) {
			return targetapi.Unsupported(p.name, p.hint)
		}
	}
	return nil
}

func putTargets(r *awsapi.Request) error {
	c, err := readPutTargets(inputOf(r))
	if err != nil {
		return err
	}
	if err := bindTargets(r, &c); err != nil {
		return err
	}
	for _, t := range c.Targets {
		input, _ := eventrule.Compile(t.Input) // readInput has validated it
		if err := r.RequireVersion(input.Since()); err != nil {
			return err
		}
		if err := targetapi.Check(r, t.Spec); err != nil {
			return err
		}
	}
	return changeTargets(r, c)
}

func bindTargets(r *awsapi.Request, c *events.PutTargets) error {
	for i := range c.Targets {
		t := &c.Targets[i]
		if err := targetapi.Bind(r, &t.Spec, t.GivenRoleARN, c.ARN(r.Settings.ARNs())); err != nil {
			return err
		}
	}
	return nil
}

// removeTargets ignores Force, as deleteRule does.
func removeTargets(r *awsapi.Request) error {
	in := inputOf(r)
	ids := in.Texts("Ids", maxTargetsInRequest, 1, maxName)
	requireItems(in, "Ids", len(ids))
	for i, id := range ids {
		in.Check(awsshape.ItemName("Ids", i), id, namePattern)
	}
	s, err := in.subject()
	if err != nil {
		return err
	}
	return changeTargets(r, events.RemoveTargets{RuleKey: s.RuleKey, IDs: ids})
}

// changeTargets never reports failed entries, because a command changes all targets or none.
func changeTargets(r *awsapi.Request, command any) error {
	if _, err := awsapi.Do[any](r, command); err != nil {
		return err
	}
	r.Out.Int("FailedEntryCount", 0)
	awsshape.Write(r).Texts("FailedEntries", nil)
	return nil
}

func listTargetsByRule(r *awsapi.Request) error {
	in := inputOf(r)
	wanted, pageErr := in.page("")
	s, err := in.subject()
	if err := cmp.Or(err, pageErr); err != nil {
		return err
	}
	rule, err := awsapi.Do[events.Rule](r, events.GetRule(s))
	if err != nil {
		return err
	}
	targets := rule.Targets
	for len(targets) > 0 && targets[0].ID <= wanted.After {
		targets = targets[1:]
	}
	if len(targets) > wanted.Limit {
		targets = targets[:wanted.Limit]
		writeNextToken(r, targets[len(targets)-1].ID)
	}
	out := awsshape.Write(r)
	awsshape.WriteList(out, "Targets", targets, func(t events.Target) { writeTarget(out, t.TargetConfig) })
	return nil
}

// writeTarget omits the members that the client did not set, because Terraform would report defaults as drift.
func writeTarget(out awsshape.Output, t events.TargetConfig) {
	out.Text("Id", t.ID)
	out.Text("Arn", t.ARN)
	out.OptionalText("RoleArn", t.GivenRoleARN)
	writeInput(out, t.Input)
	if t.GroupID != "" {
		out.Structure("SqsParameters", func() { out.Text("MessageGroupId", t.GroupID) })
	}
	writeDeadLetterARN(out, t.DeadLetterARN)
	if t.HasMaxRetries || t.HasMaxAge {
		out.Structure("RetryPolicy", func() {
			if t.HasMaxRetries {
				out.Int("MaximumRetryAttempts", int64(t.MaxRetries))
			}
			if t.HasMaxAge {
				out.Int("MaximumEventAgeInSeconds", int64(t.MaxAgeSeconds))
			}
		})
	}
}
