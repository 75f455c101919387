package resources

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/policy"
)

// Report is the result of Apply, in the order of the file: roles, queues, topics, functions, subscriptions, event
// source mappings, alarms, buses, rules, schedule groups, then schedules.
type Report struct {
	Changes   []Change  `json:"changes"`
	Unchanged int       `json:"unchanged"`
	Rejected  []Problem `json:"rejected"`
	Warnings  []Problem `json:"warnings"`

	// Remaining has the resources that were rejected or not reached. Pass it to Apply to retry only these.
	Remaining *File `json:"-"`
}

// The actions of a Change.
const (
	Create = "create"
	Update = "update"
)

// Change is what was done to one resource or, in a dry run, what would be done.
type Change struct {
	Action      string       `json:"action"`
	Resource    string       `json:"resource"`
	Line        int          `json:"line"`
	Differences []Difference `json:"differences,omitempty"` // set only for an update
}

// Difference is a changed attribute, or a changed tag named "tags.KEY". An empty From or To means not set.
type Difference struct {
	Name string `json:"name"`
	From string `json:"from"`
	To   string `json:"to"`
}

func (c Change) String() string {
	details := make([]string, len(c.Differences))
	for i, d := range c.Differences {
		details[i] = d.String()
	}
	if len(details) == 0 {
		return c.Action + " " + c.Resource
	}
	return c.Action + " " + c.Resource + ": " + strings.Join(details, ", ")
}

// longValues names the document attributes, other than policies, whose values Difference.String omits.
var longValues = []string{"FilterCriteria", "Metrics", "EventPattern", "Input", "InputTransformer", "AssumeRolePolicyDocument"}

// String describes the difference. It omits the values of documents, which can be kilobytes long.
func (d Difference) String() string {
	member := d.Name
	if strings.HasPrefix(member, targetsPrefix) {
		member = member[strings.LastIndex(member, ".")+1:]
	}
	if strings.HasSuffix(member, "Policy") || strings.HasPrefix(member, inlinePrefix) || slices.Contains(longValues, member) {
		return d.Name
	}
	return fmt.Sprintf("%s %q -> %q", d.Name, d.From, d.To)
}

// differences returns the attributes in want whose value in have differs, sorted by name.
func differences(have, want map[string]string) (found []Difference) {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		from, to := have[name], want[name]
		if from != to && (!strings.HasSuffix(name, "Policy") || !policy.Equal(from, to)) {
			found = append(found, Difference{name, from, to})
		}
	}
	return found
}

func tagDifferences(have, want map[string]string) (found []Difference) {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if from, ok := have[key]; !ok || from != want[key] {
			found = append(found, Difference{"tags." + key, from, want[key]})
		}
	}
	return found
}

// outcome is what has happened to one resource. Only one goroutine uses it at a time.
type outcome struct {
	done        bool
	created     bool
	differences []Difference // the differences that were written
	rejection   string
	warning     string

	redrivePolicy string       // the queue's RedrivePolicy when the queue was read
	oldGrants     []Difference // the removals that wait for the functions
}

// add enters a resource into the report, and reports whether it matches the file now.
func (r *Report) add(declared *resource, o *outcome) bool {
	switch {
	case o.created:
		r.Changes = append(r.Changes, Change{Action: Create, Resource: declared.label, Line: declared.line})
	case len(o.differences) > 0:
		r.Changes = append(r.Changes, Change{Update, declared.label, declared.line, o.differences})
	case o.done:
		r.Unchanged++
	}
	if o.rejection != "" {
		r.Rejected = append(r.Rejected, Problem{Line: declared.line, Message: declared.label + ": " + o.rejection})
	}
	if o.warning != "" {
		r.Warnings = append(r.Warnings, Problem{Line: declared.line, Message: declared.label + ": " + o.warning})
	}
	return o.done
}
