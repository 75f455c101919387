package trouble

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"holdfast.internal/sqs"
)

// Site is where the reader of a command reaches the node: two URLs.
type Site struct{ API, Admin string }

// shell writes commands on the things of one account.
type shell struct {
	Site
	region, account string
	needsKey        bool
}

type attributes map[sqs.AttributeName]string

// aws always names the endpoint: without it the AWS CLI would call Amazon. While any key
// will do, the command brings the one that stands for the account.
func (sh shell) aws(args ...string) string {
	command := CommandLine(slices.Concat([]string{"aws", "--endpoint-url", sh.API, "--region", sh.region}, args)...)
	if sh.needsKey {
		return command
	}
	return "AWS_ACCESS_KEY_ID=" + quote(sh.account) + " AWS_SECRET_ACCESS_KEY=any " + command
}

func (sh shell) queueURL(q *queue) string { return sh.API + "/" + q.Queue.Account + "/" + q.Queue.Name }

func (sh shell) set(q *queue, name sqs.AttributeName, value string) string {
	return sh.aws("sqs", "set-queue-attributes", "--queue-url", sh.queueURL(q), "--attributes", attributes{name: value}.json())
}

// create makes a queue that keeps messages as long as any can. The policy may be empty.
func (sh shell) create(name, policy string) string {
	a := attributes{sqs.MessageRetentionPeriod: seconds(maxRetention)}
	if sqs.IsFIFO(name) {
		a[sqs.FifoQueue] = "true"
	}
	if policy != "" {
		a[sqs.Policy] = policy
	}
	return sh.aws("sqs", "create-queue", "--queue-name="+name, "--attributes", a.json()) // a name may begin with a hyphen
}

func (sh shell) holdfast(args ...string) string {
	return CommandLine(slices.Concat([]string{"holdfast"}, args, []string{"--admin", sh.Admin})...)
}

// queue is a subcommand of holdfast queue.
func (sh shell) queue(verb string, q *queue, flags ...string) string {
	command := sh.holdfast(append([]string{"queue", verb, "--account", sh.account}, flags...)...)
	return command + " " + Operand(q.Queue.Name)
}

func (sh shell) subscriptions(topic string) string {
	return sh.holdfast("topic", "subscriptions", "--account", sh.account) + " " + Operand(topic)
}

func (sh shell) peek(q *queue) string {
	if q.Visible == 0 && q.InFlight > 0 {
		return sh.queue("peek", q, "--state", "inflight")
	}
	return sh.queue("peek", q)
}

func (a attributes) json() string {
	data, _ := json.Marshal(a) // strings cannot fail
	return PrintableJSON(data)
}

// PrintableJSON puts compact JSON into printable ASCII, so that a user's text comes through
// terminal and clipboard unchanged.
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

// inTurn joins commands, of which the first that fails is the last. Empty ones are left out.
func inTurn(commands ...string) string {
	return strings.Join(slices.DeleteFunc(commands, func(c string) bool { return c == "" }), " && ")
}

// CommandLine is one line for a POSIX shell, on which each argument stays one word.
func CommandLine(args ...string) string {
	quoted := make([]string, len(args))
	for i, arg := range args {
		quoted[i] = quote(arg)
	}
	return strings.Join(quoted, " ")
}

// Operand ends a command line with a name, which is not taken for a flag if it begins with a hyphen.
func Operand(name string) string {
	if strings.HasPrefix(name, "-") {
		return CommandLine("--", name)
	}
	return quote(name)
}

// quote makes text one word, with quotes only where a shell needs them.
func quote(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:="
	if text != "" && strings.Trim(text, plain) == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
