package queuecmd

import (
	"encoding/base64"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

// verbatim is an argument that keeps its surrounding white space, which is trimmed from plain string arguments.
type verbatim string

// Decode implements kong.MapperValue.
func (v *verbatim) Decode(ctx *kong.DecodeContext) error {
	text, err := cmdutil.PopValue(ctx, "a value")
	*v = verbatim(text)
	return err
}

// messageArgs holds the arguments shared by queue send and topic publish. Like all flags that carry or select messages,
// they cannot be set from the environment, because a forgotten variable would alter later messages.
type messageArgs struct {
	Message         verbatim `arg:"" optional:"" help:"Message body, or - to read standard input. It is sent unchanged, including a final newline."`
	File            string   `env:"-" type:"path" placeholder:"FILE" help:"Read the message body from this file."`
	Attribute       []string `env:"-" sep:"none" placeholder:"NAME[:TYPE]=VALUE" help:"Message attribute. TYPE is String (the default), Number or Binary (base64). Repeatable."`
	Group           string   `env:"-" placeholder:"ID" help:"MessageGroupId. Required for FIFO."`
	DeduplicationID string   `env:"-" placeholder:"ID" help:"MessageDeduplicationId. Required for FIFO without ContentBasedDeduplication."`
}

// sendResult is the JSON output of queue send and topic publish.
type sendResult struct {
	MessageID      string  `json:"message_id"`
	SequenceNumber *string `json:"sequence_number,omitempty"`
}

// attributeValue holds the fields common to the MessageAttributeValue types of the SQS and SNS SDK clients.
type attributeValue struct {
	dataType, text *string
	binary         []byte
}

// body returns the message body. It rejects invalid UTF-8, which the SDK would silently replace.
func (m *messageArgs) body(out *cmdutil.Console) (string, error) {
	body, path := string(m.Message), m.File
	switch {
	case body != "" && path != "":
		return "", cmdutil.UsageError("specify either a message or --file, not both")
	case body == "" && path == "":
		return "", cmdutil.UsageError("specify a message, - for standard input, or --file")
	case body == "-":
		path = body
	}
	if path != "" {
		data, err := cmdutil.ReadFileOrStdin(out, path)
		if err != nil {
			return "", err
		}
		body = string(data)
	}
	switch {
	case body == "":
		return "", cmdutil.UsageError("the message is empty")
	case !utf8.ValidString(body):
		return "", cmdutil.UsageError("the message is not valid UTF-8; convert text to UTF-8, and encode binary data as base64")
	}
	return body, nil
}

func (m *messageArgs) attributes() (map[string]attributeValue, error) {
	parsed, err := admin.ParseAttributes(m.Attribute)
	if err != nil {
		return nil, cmdutil.UsageError("%v", err)
	}
	values := map[string]attributeValue{}
	for _, a := range parsed {
		if _, twice := values[a.Name]; twice {
			return nil, cmdutil.UsageError("attribute %s is given twice", a.Name)
		}
		value := attributeValue{dataType: &a.Type}
		switch base, _, _ := strings.Cut(a.Type, "."); {
		case base == "Binary":
			if value.binary, err = base64.StdEncoding.DecodeString(a.Value); err != nil {
				return nil, cmdutil.UsageError("attribute %s: a Binary value must be base64", a.Name)
			}
		case !utf8.ValidString(a.Value):
			return nil, cmdutil.UsageError("attribute %s is not valid UTF-8", a.Name)
		default:
			value.text = &a.Value
		}
		values[a.Name] = value
	}
	return values, nil
}

// read returns the body and attributes of a message for destination, the name of a queue or topic.
func (m *messageArgs) read(out *cmdutil.Console, destination string) (string, map[string]attributeValue, error) {
	if strings.HasSuffix(destination, ".fifo") && m.Group == "" {
		return "", nil, cmdutil.UsageError("%s is FIFO, so --group is required", destination)
	}
	attributes, err := m.attributes()
	if err != nil {
		return "", nil, err
	}
	body, err := m.body(out)
	return body, attributes, err
}

// optional returns nil for an empty flag value, so that the SDK omits the parameter.
func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
