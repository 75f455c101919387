package words

import (
	"errors"
	"strings"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Describe is the code and the text of a refusal of any service, and the text of
// any other error.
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

// fill puts arguments and named values into a text. It reads the text once, so that
// nothing in a value means anything. What has no value is left out.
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

// unknown words a reason that a newer node gave, or a refusal of format 1, which has none.
func unknown(reason string, args []string) string {
	if reason == "" {
		return "The request was refused."
	}
	if len(args) > 0 {
		reason += " (" + strings.Join(args, ", ") + ")"
	}
	return "The request was refused: " + reason + "."
}
