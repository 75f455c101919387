package cli

import (
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
)

func TestCommandsLinkToTheConsole(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	_, err := p.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("orders")})
	p.must(err)
	p.contains(command(t, 0, strings.Fields("console --admin "+p.Admin)...), p.Admin+"/console/\n")
	command(t, 0, strings.Fields("settings set console-url https://ops.example/mq --admin "+p.Admin)...)
	p.contains(command(t, 0, strings.Fields("status --admin "+p.Admin)...), "console: https://ops.example/mq/console/\n")
	p.contains(command(t, 0, strings.Fields("queue show orders --admin "+p.Admin)...), "https://ops.example/mq/console/queues/000000000000/orders\n")
}
