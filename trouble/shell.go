package trouble

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Site holds the URLs at which the user reaches the node. Suggested commands use only Admin.
type Site struct{ API, Admin string }

// shell builds suggested holdfast command lines for the resources of one account.
type shell struct {
	Site
	account         string
	subscriptionARN func(sns.SubscriptionKey) string
}

// arnOf returns a subscription's ARN. Always use it, because some users may not see the subscription's ID.
func (sh shell) arnOf(topic sns.TopicKey, id sns.SubscriptionID) string {
	return sh.subscriptionARN(sns.SubscriptionKey{Topic: topic, ID: id})
}

func (sh shell) set(q *queue, name sqs.AttributeName, value string) string {
	return sh.queue("set", q) + " " + quote(string(name)+"="+value)
}

// create returns the command that creates a queue with the maximum retention period.
func (sh shell) create(name string, flags ...string) string {
	return sh.on("queue", "create", name, flags...) + " " + string(sqs.MessageRetentionPeriod) + "=" + seconds(maxRetention)
}

func (sh shell) holdfast(args ...string) string {
	return CommandLine(slices.Concat([]string{"holdfast"}, args, []string{"--admin", sh.Admin})...)
}

// on returns the command "holdfast NOUN VERB" for one named resource, such as a queue or topic.
func (sh shell) on(noun, verb, name string, flags ...string) string {
	return sh.holdfast(append([]string{noun, verb, "--account", sh.account}, flags...)...) + " " + Operand(name)
}

// queue returns the command "holdfast queue VERB" for q.
func (sh shell) queue(verb string, q *queue, flags ...string) string {
	return sh.on("queue", verb, q.Queue.Name, flags...)
}

func (sh shell) subscriptions(topic string) string { return sh.on("topic", "subscriptions", topic) }

// deadLetterFlag uses an equals sign, because a queue name may begin with a hyphen.
func deadLetterFlag(queue sqs.QueueKey) string { return "--dead-letter-queue=" + queue.Name }

func (sh shell) peek(q *queue) string {
	if q.Visible == 0 && q.InFlight > 0 {
		return sh.queue("peek", q, "--state", "inflight")
	}
	if q.Visible == 0 && q.ParkedMessages > 0 {
		return sh.queue("peek", q, "--state", "delayed")
	}
	return sh.queue("peek", q)
}

// PrintableJSON escapes compact JSON to printable ASCII, so that user text survives a terminal and the clipboard
// unchanged.
func PrintableJSON(data []byte) string {
	var text []byte
	for _, unit := range utf16.Encode([]rune(string(data))) {
		if unit <= '~' {
			text = append(text, byte(unit))
		} else {
			text = fmt.Appendf(text, `\u%04x`, unit)
		}
	}
	return string(text)
}

// inTurn joins the non-empty commands with &&, so that the shell stops at the first failure.
func inTurn(commands ...string) string {
	return strings.Join(slices.DeleteFunc(commands, func(c string) bool { return c == "" }), " && ")
}

// CommandLine joins args into a POSIX shell command, quoted so that each argument stays one word.
func CommandLine(args ...string) string {
	quoted := make([]string, len(args))
	for i, arg := range args {
		quoted[i] = quote(arg)
	}
	return strings.Join(quoted, " ")
}

// Operand quotes name as the last argument of a command. A name that begins with a hyphen is preceded by "--".
func Operand(name string) string {
	if strings.HasPrefix(name, "-") {
		return CommandLine("--", name)
	}
	return quote(name)
}

// quote returns text as one shell word, adding quotes only if they are needed.
func quote(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:="
	if text != "" && strings.Trim(text, plain) == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
