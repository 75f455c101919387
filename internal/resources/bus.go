package resources

import "holdfast.internal/internal/pure/arns"

// bus is a declared event bus. As with a queue, settings that the file omits keep their current values.
type bus struct {
	resource
	name     string
	settings busSettings
	tags     map[string]string
}

type busSettings struct {
	Description *string `json:",omitzero"`
}

// busRequest is the input of CreateEventBus.
type busRequest struct {
	Name string
	busSettings
	Tags []tag `json:",omitempty"`
}

func (b *bus) request() busRequest { return busRequest{b.name, b.settings, tagList(b.tags)} }

type rule struct {
	resource
	bus, name string
	settings  ruleSettings
	tags      map[string]string
	targets   []ruleTarget
}

// ruleSettings are the members of PutRule that a file can declare.
type ruleSettings struct {
	EventPattern       document `json:",omitzero"`
	ScheduleExpression string   `json:",omitzero"`
	State              string   `json:",omitzero"`
	Description        string   `json:",omitzero"`
	RoleArn            string   `json:",omitzero"`
}

// ruleRequest is the input of PutRule.
type ruleRequest struct {
	EventBusName, Name string
	ruleSettings
	Tags []tag `json:",omitempty"`
}

func (r *rule) request() ruleRequest { return ruleRequest{r.bus, r.name, r.settings, tagList(r.tags)} }

type ruleTarget struct {
	id          string
	destination destination
	settings    ruleTargetSettings
}

// ruleTargetSettings are the members of an entry of PutTargets that a file can declare.
type ruleTargetSettings struct {
	targetSettings
	InputPath        string `json:",omitzero"`
	InputTransformer *struct {
		InputPathsMap map[string]string `json:",omitempty"`
		InputTemplate document
	} `json:",omitzero"`
}

// targetEntry is an entry of PutTargets and of ListTargetsByRule.
type targetEntry struct {
	ID string `json:"Id"`
	ruleTargetSettings
}

// targetsRequest is the input of PutTargets.
type targetsRequest struct {
	EventBusName, Rule string
	Targets            []targetEntry
}

func (t ruleTarget) entry(scope arns.Scope, account string) targetEntry {
	e := targetEntry{t.id, t.settings}
	e.targetSettings = e.resolve(t.destination, scope, account)
	return e
}
