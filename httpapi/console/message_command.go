package console

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/trouble"
)

// maxArgument is the longest argument that Linux passes to a program (MAX_ARG_STRLEN minus the trailing NUL).
const maxArgument = 128<<10 - 1

// sendInput is a SendMessage request for the AWS CLI's --cli-input-json. --message-body is not used, because the CLI
// would treat a body that starts with file:// as a file to send.
type sendInput struct {
	QueueURL        string                       `json:"QueueUrl"`
	Body            string                       `json:"MessageBody"`
	Attributes      map[string]map[string]string `json:"MessageAttributes,omitempty"`
	GroupID         string                       `json:"MessageGroupId,omitempty"`
	DeduplicationID string                       `json:"MessageDeduplicationId,omitempty"`
}

// messageCommand responds with a shell command that resends the message. A dead letter is sent to its source queue.
func messageCommand(v *request) error {
	q := v.queueRef()
	var m admin.Message
	if err := v.get(q.Path("messages", v.httpRequest.PathValue("id"))+v.sequenceHint(), &m); err != nil {
		return err
	}
	if m.Error != "" || m.BodyBase64 {
		return refusef(http.StatusConflict, "the body is binary or corrupt, so it cannot be sent from a command line")
	}
	input, err := json.Marshal(newSendInput(v.queueURL(parseQueueRef(cmp.Or(m.MovedFrom, q.String()))), &m))
	if err != nil {
		return fmt.Errorf("encode message: %w", err)
	}
	argument := trouble.PrintableJSON(input)
	if len(argument) > maxArgument {
		return refusef(http.StatusConflict, "the message is too large for a command line; download the body instead")
	}
	line := trouble.CommandLine("aws", "--endpoint-url", v.session.APIURL, "--region", v.session.Region, "sqs", "send-message", "--cli-input-json", argument)
	v.send(http.StatusOK, "text/plain; charset=utf-8", []byte(line))
	return nil
}

func newSendInput(queueURL string, m *admin.Message) sendInput {
	input := sendInput{QueueURL: queueURL, Body: m.Body, GroupID: m.GroupID, Attributes: map[string]map[string]string{}}
	if m.DeduplicationID != "" {
		input.DeduplicationID = rand.Text() // reusing the original ID could get the message deduplicated
	}
	for _, a := range m.Attributes {
		field := "StringValue"
		if strings.HasPrefix(a.Type, "Binary") {
			field = "BinaryValue" // base64, as AWS CLI version 2 expects
		}
		input.Attributes[a.Name] = map[string]string{"DataType": a.Type, field: a.Value}
	}
	return input
}
