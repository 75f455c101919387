package words

import (
	"errors"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Describe returns "code: message" for an SQS, SNS or IAM error, and err.Error() for any other error.
func Describe(err error) string {
	if e, ok := errors.AsType[*sqs.Error](err); ok {
		return string(e.Code) + ": " + SQS(e)
	}
	if e, ok := errors.AsType[*sns.Error](err); ok {
		return string(e.Code) + ": " + SNS(e)
	}
	if e, ok := errors.AsType[*iam.Error](err); ok {
		return string(e.Code) + ": " + IAM(e)
	}
	return err.Error()
}

// fill replaces the {0} and {name} placeholders in text with args and named values. It makes a single pass, so braces
// inside a value are not expanded. A placeholder without a value is dropped.
func fill(text string, args []string, named map[string]string) string {
	var b strings.Builder
	for text != "" {
		var before, name string
		before, text, _ = strings.Cut(text, "{")
		name, text, _ = strings.Cut(text, "}")
		b.WriteString(before)
		if len(name) == 1 && int(name[0]-'0') < len(args) {
			b.WriteString(args[name[0]-'0'])
		} else {
			b.WriteString(named[name])
		}
	}
	return b.String()
}

// unknown returns a generic message for a reason that has no text here because a newer node produced it, or for an
// error stored in format 1, which has no reason.
func unknown(reason string, args []string) string {
	if reason == "" {
		return "The request was refused."
	}
	if len(args) > 0 {
		reason += " (" + strings.Join(args, ", ") + ")"
	}
	return "The request was refused: " + reason + "."
}
