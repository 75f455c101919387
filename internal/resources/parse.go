package resources

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Validation runs without a cluster, so it builds ARNs with this placeholder region and account.
const (
	anyRegion  = "us-east-1"
	anyAccount = "000000000000"
)

var anyScope = arns.Scope{Region: anyRegion}

// parser collects all problems of a file instead of stopping at the first.
type parser struct {
	file          File
	roles         map[string]*role     // keyed by lowercase name
	functions     map[string]*function // keyed by lowercase name
	queues        map[string]*queue
	topics, buses map[string]bool
	problems      []Problem
	mappings      map[*yaml.Node][]entry // cache, so that a YAML mapping is read once however many aliases refer to it
}

// Parse reads and validates a resources file. It returns either the file or its problems, sorted by line.
func Parse(data []byte) (*File, []Problem) {
	document, problem := yamlfile.Read(data)
	if problem != nil {
		return nil, []Problem{*problem}
	}
	return parseDocument(document)
}

func parseDocument(document *yamlfile.Document) (*File, []Problem) {
	p := &parser{
		roles: map[string]*role{}, queues: map[string]*queue{}, topics: map[string]bool{}, buses: map[string]bool{},
		functions: map[string]*function{}, mappings: map[*yaml.Node][]entry{},
	}
	var functions, alarms, buses, groups []entry // these refer to queues and topics, so they are read later
	for _, section := range p.entries(document.Root, "the file", "queues: {orders: {}}") {
		switch {
		case section.key == "roles":
			for _, e := range p.entries(section.value, "roles", "scheduler: {trust: [scheduler]}") {
				p.parseRole(e)
			}
		case section.key == "queues":
			for _, e := range p.entries(section.value, "queues", "orders: {}") {
				p.parseQueue(e)
			}
		case section.key == "topics":
			for _, e := range p.entries(section.value, "topics", "events: {}") {
				p.parseTopic(e)
			}
		case section.key == "functions":
			functions = p.entries(section.value, "functions", "resize: {Timeout: 60}")
		case section.key == "alarms":
			alarms = p.entries(section.value, "alarms", "orders-backlog: {queue: orders}")
		case section.key == "buses":
			buses = p.entries(section.value, "buses", "default: {rules: {}}")
		case section.key == "scheduleGroups":
			groups = p.entries(section.value, "scheduleGroups", "default: {schedules: {}}")
		case !strings.HasPrefix(section.key, "x-"): // x- keys can hold YAML anchors, as in Docker Compose
			p.unknownKey(section, "the file", []string{"queues", "topics", "alarms", "buses", "scheduleGroups", "roles", "functions"})
		}
	}
	p.linkQueues()
	for _, e := range functions {
		p.parseFunction(e)
	}
	p.linkFunctions()
	for _, e := range alarms {
		p.parseAlarm(e)
	}
	p.parseBuses(buses)
	for _, e := range groups {
		p.parseGroup(e)
	}
	if len(p.problems) > 0 {
		slices.SortStableFunc(p.problems, func(a, b Problem) int { return cmp.Compare(a.Line, b.Line) })
		return nil, withCauses(slices.Compact(p.problems), document.Warnings)
	}
	p.file.warnings = append(p.file.warnings, document.Warnings...)
	return &p.file, nil
}

// withCauses adds a line's first warning to that line's first problem, of which it is the likely cause.
func withCauses(problems, warnings []Problem) []Problem {
	causes := map[int]string{}
	for _, warning := range slices.Backward(warnings) {
		causes[warning.Line] = "; " + warning.Message
	}
	for i, problem := range problems {
		problems[i].Message += causes[problem.Line]
		delete(causes, problem.Line)
	}
	return problems
}

func (p *parser) failf(line int, format string, args ...any) {
	for i, arg := range args { // mask each argument separately, so that a match cannot extend into the rest of the message
		if text, ok := arg.(string); ok {
			args[i] = maskPasswords(text)
		}
	}
	p.problems = append(p.problems, Problem{Line: line, Message: fmt.Sprintf(format, args...)})
}

// password matches a password even in a malformed or misplaced URL, which sns.MaskedEndpoint would miss. Such a
// password can contain any character, so the match extends to the last @.
var password = regexp.MustCompile(`(?s)(://[^:]*):.*@|:/?[^/\s].*@`)

// maskPasswords hides the passwords in text from the file, so that it is safe for logs and findings.
func maskPasswords(text string) string { return password.ReplaceAllString(text, "${1}:****@") }

// unknownKey reports an unknown key, and suggests the likely intended key or lists the valid keys.
func (p *parser) unknownKey(e entry, what string, valid []string) {
	plain := strings.NewReplacer("_", "", "-", "", " ", "", "\u00a0", "", "\u200b", "").Replace(e.key)
	hint := "valid keys are " + strings.Join(valid, ", ")
	if i := slices.IndexFunc(valid, func(key string) bool { return strings.EqualFold(key, plain) }); i >= 0 {
		hint = "did you mean " + valid[i] + "?"
	} else if strings.Contains(e.key, ":") {
		hint = "put a space after the colon"
	}
	p.failf(e.line, "%s: unknown key %s; %s", what, quote(e.key), hint)
}

// linkQueues resolves the references to queues, which may come before their declarations.
func (p *parser) linkQueues() {
	for _, q := range p.file.queues {
		if d := q.deadLetter; d != nil && p.declared(d.queue, d.line, q.label) != nil && sqs.IsFIFO(d.queue) != sqs.IsFIFO(q.name) {
			p.failf(d.line, "%s: the dead-letter queue %s has another type; both queues must be FIFO, or both standard", q.label, d.queue)
		}
	}
	for _, s := range p.file.subscriptions {
		if s.queue != "" {
			p.declared(s.queue, s.line, s.label).addSender(sender{topic: s.topic})
		}
		if d := s.deadLetter; d != nil {
			p.declared(d.queue, d.line, s.label).addSender(sender{topic: s.topic})
		}
		for _, target := range []string{s.endpoint, awsclient.DeadLetterTarget(s.attributes[redriveAttribute])} {
			if arn, ok := arns.Parse(target); ok {
				p.queues[arn.Resource].addSender(sender{s.topic, target})
			}
		}
	}
}

// declared returns the declared queue with that name. If there is none, it records a problem and returns nil.
func (p *parser) declared(name string, line int, what string) *queue {
	q := p.queues[name]
	if q == nil {
		p.failf(line, "%s: queue %s is not declared; check the name, or add it under queues", what, quote(name))
	}
	return q
}

func (q *queue) addSender(s sender) {
	if q != nil {
		q.senders = append(q.senders, s)
	}
}

// parseDeadLetter reads the deadLetter key of a queue or subscription, which must have exactly the given keys.
func (p *parser) parseDeadLetter(e entry, what, example string, keys ...string) *deadLetter {
	what += ": deadLetter"
	values, before := map[string]string{}, len(p.problems)
	for _, field := range p.entries(e.value, what, example) {
		if slices.Contains(keys, field.key) {
			values[field.key], _ = p.text(field, what)
		} else {
			p.unknownKey(field, what, keys)
		}
	}
	if len(p.problems) == before && len(values) < len(keys) {
		p.failf(e.line, "%s needs %s, as in %s", what, strings.Join(keys, " and "), example)
	}
	if len(p.problems) > before {
		return nil
	}
	return &deadLetter{queue: values["queue"], line: e.line, maxReceiveCount: values["maxReceiveCount"]}
}

// policy returns the RedrivePolicy JSON that is equivalent to the deadLetter key.
func (d *deadLetter) policy(queueARN string) string {
	if d.maxReceiveCount == "" {
		return fmt.Sprintf(`{"deadLetterTargetArn":%q}`, queueARN)
	}
	return fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":%s}`, queueARN, d.maxReceiveCount)
}

// checkOneRedrivePolicy rejects a resource that has both deadLetter and RedrivePolicy.
func (p *parser) checkOneRedrivePolicy(r *resource, d *deadLetter) {
	if _, both := r.attributes["RedrivePolicy"]; both && d != nil {
		p.failf(d.line, "%s: deadLetter and RedrivePolicy set the same attribute; remove one of them", r.label)
	}
}

// parseTags reads a mapping of tags, and validates each tag with check.
func (p *parser) parseTags(e entry, what string, limit int, check func(key, value string) error) map[string]string {
	tags := map[string]string{}
	for _, tag := range p.entries(e.value, what+": tags", "{team: payments}") {
		value, ok := p.text(tag, what+": tags")
		if err := check(tag.key, value); ok && err != nil {
			reason := explain(err)
			if check(withoutAccents(tag.key), withoutAccents(value)) == nil {
				reason = "an accent is a separate character (Unicode NFD); type the letter again"
			}
			p.failf(tag.line, "%s: invalid tag %s: %s", what, quote(tag.key), reason)
		}
		tags[tag.key] = value
	}
	if len(tags) > limit {
		p.failf(e.line, "%s has %d tags; at most %d are allowed", what, len(tags), limit)
	}
	return tags
}

var combiningAccent = regexp.MustCompile(`[\x{300}-\x{36f}]`)

func withoutAccents(text string) string { return combiningAccent.ReplaceAllString(text, "") }

// checkFIFOFlag checks that FifoQueue or FifoTopic agrees with the name's .fifo suffix. Because the name determines the
// type, an existing resource never has to change its type.
func (p *parser) checkFIFOFlag(e entry, what string, fifo bool) {
	if text, ok := p.text(e, what); ok && !strings.EqualFold(text, fmt.Sprint(fifo)) {
		ends := "does not end"
		if fifo {
			ends = "ends"
		}
		p.failf(e.line, "%s: %s is %s, but the name %s in .fifo; rename the resource, or remove %s, because the name determines the type",
			what, e.key, quote(text), ends, e.key)
	}
}

// isUnderIndented reports whether a declaration is really a resource's key that is indented too little, and records a
// problem if so. Such an entry has one of the given keys and a value that is not a mapping.
func (p *parser) isUnderIndented(declaration entry, kind string, keys []string) bool {
	if !slices.Contains(keys, declaration.key) || declaration.value.Kind == yaml.MappingNode || yamlfile.IsNull(declaration.value) {
		return false
	}
	p.failf(declaration.line, "%s is at the level of the %s names; indent it further than the name of its %s", declaration.key, kind, kind)
	return true
}

// explain returns the text that the API has for a validation error.
func explain(err error) string {
	if e, ok := errors.AsType[*sqs.Error](err); ok {
		return words.SQS(e)
	}
	if e, ok := errors.AsType[*sns.Error](err); ok {
		return strings.TrimPrefix(strings.TrimPrefix(awsclient.WithoutPosition(words.SNS(e)), "Invalid parameter: "), "Attributes Reason: ")
	}
	if e, ok := errors.AsType[*awsapi.Error](err); ok {
		return strings.TrimPrefix(awsclient.WithoutPosition(e.Message), "1 validation error detected: ")
	}
	return err.Error()
}

// urlWithPassword is stricter than the password pattern, which also matches an ARN followed by an email address.
var urlWithPassword = regexp.MustCompile(`(?s)://[^:/\s]*:.*@`)

// explainValue is like explain, but hides the details if the value contains a URL with a password. The error could
// quote a fragment of the value in which the password can no longer be recognized and masked.
func explainValue(value string, err error) string {
	if urlWithPassword.MatchString(value) {
		return "details are not shown, because the value contains a URL with a password"
	}
	return explain(err)
}

// asError converts a typed error pointer to error, returning a nil interface for a nil pointer.
func asError[E interface {
	comparable
	error
}](e E) error {
	var none E
	if e == none {
		return nil
	}
	return e
}

// quote formats a value from the file for a message, escaping invisible characters.
func quote(text string) string { return fmt.Sprintf("%+.100q", maskPasswords(text)) }

func anyQueueARN(name string) string {
	return "arn:aws:sqs:" + anyRegion + ":" + anyAccount + ":" + name
}
