package resources

import (
	"slices"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/sns"
)

// File is a validated resources file.
type File struct {
	roles         []*role
	queues        []*queue
	topics        []*topic
	functions     []*function
	subscriptions []*subscription
	mappings      []*sourceMapping
	alarms        []*alarm
	buses         []*bus
	rules         []*rule
	groups        []*scheduleGroup
	schedules     []*schedule

	warnings []Problem // about the text of the file
}

// Len returns the number of declared resources.
func (f *File) Len() int { return len(f.all()) }

func (f *File) all() []*resource {
	return slices.Concat(commons(f.roles), commons(f.queues), commons(f.topics), commons(f.functions), commons(f.subscriptions),
		commons(f.mappings), commons(f.alarms), commons(f.buses), commons(f.rules), commons(f.groups), commons(f.schedules))
}

func commons[R declared](all []R) []*resource {
	resources := make([]*resource, len(all))
	for i, r := range all {
		resources[i] = r.common()
	}
	return resources
}

// resource is what all kinds of resources have in common.
type resource struct {
	label      string            // display name, such as "queue orders"; never contains a password
	line       int               // line of the declaration in the file
	attributes map[string]string // canonical values by AWS attribute name; an empty value removes the attribute
}

// newResource returns a resource whose label has passwords masked, because the name is not validated yet.
func newResource(label string, declaration entry) resource {
	return resource{label: maskPasswords(label), line: declaration.line}
}

type queue struct {
	resource
	name       string
	tags       map[string]string
	deadLetter *deadLetter
	senders    []sender
}

// sender is a declared topic that delivers messages or dead letters to a queue, or invokes a function.
type sender struct {
	topic string
	// arn is set if the subscription refers to the receiver by ARN. The ARN may name one of the same name in
	// another account or region, which can be checked only against the cluster.
	arn string
}

// deadLetter is a RedrivePolicy that refers to its queue by name.
type deadLetter struct {
	queue           string
	line            int
	maxReceiveCount string // empty for a subscription
}

type topic struct {
	resource
	name string
	tags map[string]string
}

type subscription struct {
	resource
	topic      string
	protocol   sns.Protocol
	queue      string // name of a declared queue; empty if endpoint is set
	function   string // name of a function; empty if queue or endpoint is set
	endpoint   string // any other endpoint
	deadLetter *deadLetter
}

// Problem is something that is wrong with one line of the file.
type Problem = yamlfile.Problem
