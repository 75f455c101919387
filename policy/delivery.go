package policy

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/unicode15"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// SNS is the service principal of deliveries from topics.
const SNS = "sns.amazonaws.com"

// eventBridge is the service principal of deliveries from EventBridge rules.
const eventBridge = "events.amazonaws.com"

// isAlias reports whether p is an alternative name of service in the partition of resource: a regional name, such as
// sns.us-east-1.amazonaws.com, or one with the partition's domain, such as sns.amazonaws.com.cn. Any region is
// accepted, as it is in a client's signature.
func isAlias(p Principal, service, resource string) bool {
	if p.Kind != Service {
		return false
	}
	rest, ok := strings.CutPrefix(unicode15.ToLower(p.Name), servicePrefix(service))
	region, domain, _ := strings.Cut(rest, ".")
	common, own := arns.Default.Domain(), arns.PartitionOf(resource).Domain()
	return ok && (region != "" && (domain == common || domain == own) || rest == own && own != common)
}

// servicePrefix returns the first label of a service principal, including the dot, such as "sns.".
func servicePrefix(service string) string { return service[:strings.IndexByte(service, '.')+1] }

// Condition keys that this package treats specially.
const (
	currentTime = "aws:CurrentTime"
	epochTime   = "aws:EpochTime"
	viaService  = "aws:ViaAWSService"
	resourceTag = "aws:ResourceTag/"

	iamResourceTag = "iam:ResourceTag/" // the same as resourceTag, for the resources of IAM
)

// Delivery is a message that a topic or a rule sends to a queue.
type Delivery struct {
	Partition arns.Partition
	Region    string
	Topic     sns.TopicKey
	Queue     sqs.QueueKey
	QueueTags []sqs.Tag
	Now       sqs.Time
	Version   uint32 // active state version
	// Rule is the ARN of an EventBridge rule of the topic's account. If it is set, the rule is the
	// source, and the principal is events.amazonaws.com.
	Rule string
}

func (v *Delivery) scope() arns.Scope { return arns.Scope{Partition: v.Partition, Region: v.Region} }

// AllowsDelivery is like AllowsSend, but also supports queue tags and deliveries from rules.
func (d *Document) AllowsDelivery(v Delivery) (allowed bool, work int) {
	from := source{eventBridge, v.Rule, v.Topic.Account}
	if v.Rule == "" {
		from.service, from.arn = SNS, v.scope().Topic(v.Topic)
	}
	return d.allowsSend(v.scope().Queue(v.Queue), from, v.QueueTags, int64(v.Now), v.Version)
}

// source is the resource on whose behalf a service sends.
type source struct{ service, arn, account string }

// AllowsSend reports whether a queue's policy allows a topic to send to it. As in SQS, the principal is the SNS
// service, and the topic is the source (aws:SourceArn). A nil document allows nothing. now is cluster time in Unix
// milliseconds, and version is the active state version.
//
// work is a deterministic cost estimate: roughly the number of policy strings examined, each taking at most 1 µs.
func (d *Document) AllowsSend(queueARN, topicARN, topicAccount string, now int64, version uint32) (allowed bool, work int) {
	return d.allowsSend(queueARN, source{SNS, topicARN, topicAccount}, nil, now, version)
}

func (d *Document) allowsSend(queueARN string, from source, tags []sqs.Tag, now int64, version uint32) (allowed bool, work int) {
	if d == nil {
		return false, 0
	}
	r := deliveryRequest(queueARN)
	return d.decideDelivery(&r, from, tags, now, version) == Allow, r.work
}

// decideDelivery completes a request from deliveryRequest, and evaluates it.
func (d *Document) decideDelivery(r *Request, from source, tags []sqs.Tag, now int64, version uint32) Decision {
	r.Principal.Name = from.service
	r.regional, r.legacy = version >= 2, d.legacy || semantics.IsLegacy(version)
	// A legacy policy is exempt from the budget, so that an upgrade does not make it drop messages. Its cost is still
	// bounded by the policy size limit and the two ARNs, which are the longest values in a legacy delivery.
	r.budget.unlimited = r.legacy
	r.Context = Context{
		{"aws:SourceArn", from.arn},
		{"aws:SourceAccount", from.account},
		{"aws:SourceOwner", from.account},
		{"aws:PrincipalIsAWSService", "true"},
		{"aws:PrincipalServiceName", from.service},
		{"aws:SecureTransport", "true"}, // deliveries are internal to the broker
	}
	// In a trust policy, AWS supplies a schedule's group, but policies that name the schedule are common.
	if prefix, groupAndName, ok := strings.Cut(from.arn, ":schedule/"); ok && r.Action == assumeRole {
		group, _, _ := strings.Cut(groupAndName, "/")
		r.Context, r.grouped = append(r.Context, ContextValue{"aws:SourceArn", prefix + ":schedule-group/" + group}), true
	}
	if d.timed {
		at := time.UnixMilli(now).UTC()
		r.Context = append(r.Context,
			ContextValue{currentTime, at.Format(time.RFC3339)}, ContextValue{epochTime, strconv.FormatInt(at.Unix(), 10)})
	}
	if !r.legacy {
		r.Context = appendDeliveryKeys(r.Context, from.service, r.Resource, tags)
	}
	return d.evaluate(r)
}

// DeniesService reports whether the policy of a queue or topic explicitly denies an action to the service that acts for
// the source, such as scheduler.amazonaws.com for a schedule. Allow statements are not evaluated. steps has the same
// meaning as in Cache.Allows.
func (r *Resource) DeniesService(action, sourceARN string, now sqs.Time) (denied bool, steps int) {
	if !slices.ContainsFunc(r.Policy.statements(), func(s Statement) bool { return s.Deny }) {
		return false, 0
	}
	decision, steps := r.decideService(action, sourceARN, now, true)
	return decision == Deny, steps
}

// DecideService is like DeniesService, but also evaluates Allow statements. The resource may be a function, or a role
// with its trust policy.
func (r *Resource) DecideService(action, sourceARN string, now sqs.Time) (decision Decision, steps int) {
	if r.Policy == nil {
		return NoMatch, 0
	}
	return r.decideService(action, sourceARN, now, false)
}

func (r *Resource) decideService(action, sourceARN string, now sqs.Time, onlyDeny bool) (decision Decision, steps int) {
	var tags []sqs.Tag
	if r.Policy.tagged || action == assumeRole { // tagged does not cover iamResourceTag
		for _, t := range r.Tags {
			tags = append(tags, sqs.Tag(t))
		}
	}
	arn, _ := arns.Parse(sourceARN)
	from := source{arn.Service + "." + arns.Default.Domain(), sourceARN, arn.Account}
	request := deliveryRequest(r.ARN)
	request.Action, request.onlyDeny = action, onlyDeny
	decision = r.Policy.decideDelivery(&request, from, tags, int64(now), semantics.DenyVersion)
	return decision, stepsOf(request.work)
}

func deliveryRequest(queueARN string) Request {
	return Request{Principal: Principal{Kind: Service, Name: SNS}, Action: "sqs:SendMessage", Resource: queueARN, regional: true}
}

// appendDeliveryKeys adds the condition keys that legacy policies do not see (IAM user guide, "AWS global
// condition context keys"). There are no organizations, so their keys are absent.
func appendDeliveryKeys(c Context, service, queueARN string, tags []sqs.Tag) Context {
	queue, _ := arns.Parse(queueARN)
	c = append(c, Context{
		{"aws:ResourceAccount", queue.Account},
		{"aws:RequestedRegion", queue.Region},
		{"aws:PrincipalServiceNamesList", service},
		{"aws:PrincipalServiceNamesList", servicePrefix(service) + queue.Region + "." + arns.Partition(queue.Partition).Domain()},
		{viaService, "false"},
	}...)
	for _, tag := range tags {
		c = append(c, ContextValue{resourceTag + tag.Key, tag.Value})
	}
	return c
}

// isDeliveryKey reports whether appendDeliveryKeys may add the key.
func isDeliveryKey(key string) bool {
	return isResourceTag(key) || appendDeliveryKeys(nil, SNS, "", nil).Values(key) != nil
}

func isResourceTag(key string) bool { return hasPrefixFold(key, resourceTag) }

func hasPrefixFold(text, prefix string) bool {
	return len(text) >= len(prefix) && unicode15.EqualFold(text[:len(prefix)], prefix)
}

// DependsOnTime reports whether the decision for a request may change over time. It is false for a nil document.
func (d *Document) DependsOnTime() bool { return d != nil && d.timed }

// DependsOnTags reports whether a decision may depend on the resource's tags. It is false for a nil document.
func (d *Document) DependsOnTags() bool { return d != nil && d.tagged }

// DeniesRegionalSNS reports whether a policy may start to block topics at state version 2, from which regional
// principals such as sns.us-east-1.amazonaws.com match SNS.
func DeniesRegionalSNS(text string) bool {
	d, err := Parse(text)
	return err == nil && slices.ContainsFunc(d.Statements, func(s Statement) bool {
		return s.Deny != s.NotPrincipal && slices.ContainsFunc(s.Principals, func(p Principal) bool { return isAlias(p, SNS, "") })
	})
}
