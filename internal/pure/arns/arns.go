// Package arns builds and parses the Amazon Resource Names of a cluster's queues, topics and identities,
// and knows AWS's partitions. It is pure, so the state machines can use it.
package arns

import (
	"cmp"
	"strings"
)

// Scope is the partition and region in a cluster's ARNs. The partition may not match the region, because a cluster
// keeps the partition that it was created with.
type Scope struct {
	Partition Partition
	Region    string
}

// Key identifies a queue or topic. The key types of packages sqs and sns are assignable to it.
type Key = struct{ Account, Name string }

// Queue returns the ARN of a queue.
func (s Scope) Queue(k Key) string { return s.arn("sqs", k) }

// Topic returns the ARN of a topic.
func (s Scope) Topic(k Key) string { return s.arn("sns", k) }

// Function returns the ARN of a Lambda function, whose name is NAME or NAME:QUALIFIER.
func (s Scope) Function(k Key) string { return s.arn("lambda", Key{k.Account, "function:" + k.Name}) }

// Mapping returns the ARN of an event source mapping, whose name is its UUID.
func (s Scope) Mapping(k Key) string {
	return s.arn("lambda", Key{k.Account, "event-source-mapping:" + k.Name})
}

func (s Scope) arn(service string, k Key) string {
	return "arn:" + s.Partition.String() + ":" + service + ":" + s.Region + ":" + k.Account + ":" + k.Name
}

// Partition is a group of AWS regions, and the second part of an ARN. The zero value means Default.
type Partition string

// Default is the partition of AWS's commercial regions, and of all clusters created before state version 5.
const Default Partition = "aws"

// String returns the name of the partition.
func (p Partition) String() string { return string(cmp.Or(p, Default)) }

// IAM returns the ARN of an IAM resource, such as user/app.
func (p Partition) IAM(account, resource string) string {
	return "arn:" + p.String() + ":iam::" + account + ":" + resource
}

// Session returns the ARN of a session of a role.
func (p Partition) Session(account, role, session string) string {
	return "arn:" + p.String() + ":sts::" + account + ":assumed-role/" + role + "/" + session
}

// Root returns the ARN of an account's root user.
func (p Partition) Root(account string) string { return p.IAM(account, "root") }

// Normalize returns an ARN with its partition replaced by p, and any other text unchanged. The API
// accepts any partition in the ARN of a queue or topic, so clients must normalize before they compare.
func (p Partition) Normalize(arn string) string {
	rest, isARN := strings.CutPrefix(arn, "arn:")
	if _, rest, ok := strings.Cut(rest, ":"); isARN && ok {
		return "arn:" + p.String() + ":" + rest
	}
	return arn
}

// PartitionOf returns the partition that an ARN names, or the zero value if the text is not an ARN.
func PartitionOf(arn string) Partition {
	rest, isARN := strings.CutPrefix(arn, "arn:")
	if name, _, ok := strings.Cut(rest, ":"); isARN && ok {
		return Partition(name)
	}
	return ""
}
