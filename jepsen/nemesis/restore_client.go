package nemesis

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// The queues and topic that a restoreCheck uses. Their traffic is not recorded in the history.
const (
	restoreName  = "nemesis-restore" // name of both a topic and the standard queue subscribed to it
	restoreFIFO  = restoreName + ".fifo"
	restoreTopic = "arn:aws:sns:us-east-1:000000000000:" + restoreName
)

var restoreQueues = []string{restoreName, restoreFIFO}

// restoreClient accesses the queues and topic of a restoreCheck through one node, without retries.
type restoreClient struct {
	endpoint string
	sqs      *sqs.Client
	sns      *sns.Client
}

func newRestoreClient(endpoint string, transport http.RoundTripper) restoreClient {
	config := aws.Config{
		BaseEndpoint: &endpoint, Region: "us-east-1", HTTPClient: &http.Client{Transport: transport},
		Credentials: credentials.NewStaticCredentialsProvider("test", "test", ""),
		Retryer:     func() aws.Retryer { return aws.NopRetryer{} },
	}
	return restoreClient{endpoint, sqs.NewFromConfig(config), sns.NewFromConfig(config)}
}

func (c restoreClient) url(queue string) *string { return new(c.endpoint + "/000000000000/" + queue) }

func (c restoreClient) create(ctx context.Context) error {
	_, standard := c.sqs.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: new(restoreName)})
	_, fifo := c.sqs.CreateQueue(ctx, &sqs.CreateQueueInput{
		QueueName: new(restoreFIFO), Attributes: map[string]string{"FifoQueue": "true", "ContentBasedDeduplication": "true"},
	})
	_, topic := c.sns.CreateTopic(ctx, &sns.CreateTopicInput{Name: new(restoreName)})
	_, subscription := c.sns.Subscribe(ctx, &sns.SubscribeInput{
		TopicArn: new(restoreTopic), Protocol: new("sqs"), Endpoint: new("arn:aws:sqs:us-east-1:000000000000:" + restoreName),
		Attributes: map[string]string{"RawMessageDelivery": "true"},
	})
	return errors.Join(standard, fifo, topic, subscription)
}

func (c restoreClient) remove(ctx context.Context) error {
	for _, queue := range restoreQueues {
		if _, err := c.sqs.DeleteQueue(ctx, &sqs.DeleteQueueInput{QueueUrl: c.url(queue)}); err != nil && !isNotFound(err) {
			return err
		}
	}
	_, err := c.sns.DeleteTopic(ctx, &sns.DeleteTopicInput{TopicArn: new(restoreTopic)}) // idempotent
	return err
}

// messagesPerSend is how many messages one call of send adds to the queues.
const messagesPerSend = 3

// send sends a message to each queue and publishes one. Each label has its own FIFO message group.
func (c restoreClient) send(ctx context.Context, label string) error {
	_, standard := c.sqs.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: c.url(restoreName), MessageBody: new(label + ": standard")})
	_, fifo := c.sqs.SendMessage(ctx, &sqs.SendMessageInput{
		QueueUrl: c.url(restoreFIFO), MessageBody: new(label + ": FIFO"), MessageGroupId: new(strings.ReplaceAll(label, " ", "-")),
	})
	_, published := c.sns.Publish(ctx, &sns.PublishInput{TopicArn: new(restoreTopic), Message: new(label + ": published")})
	return errors.Join(standard, fifo, published)
}

// sendAndReceive calls send and receiveAll, and separates the new messages from the others.
func (c restoreClient) sendAndReceive(ctx context.Context, label string) (fresh, others []message, err error) {
	if err := c.send(ctx, label); err != nil {
		return nil, nil, err
	}
	received, err := c.receiveAll(ctx)
	for _, m := range received {
		if strings.HasPrefix(m.body, label+":") {
			fresh = append(fresh, m)
		} else {
			others = append(others, m)
		}
	}
	return fresh, others, err
}

// receiveAll receives every visible message, with a visibility timeout that outlasts any run.
func (c restoreClient) receiveAll(ctx context.Context) (received []message, _ error) {
	for _, queue := range restoreQueues {
		for more := true; more; {
			output, err := c.sqs.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{
				QueueUrl: c.url(queue), MaxNumberOfMessages: 10, VisibilityTimeout: 6 * 60 * 60,
				MessageSystemAttributeNames: []types.MessageSystemAttributeName{types.MessageSystemAttributeNameSequenceNumber},
			})
			if err != nil {
				return nil, err
			}
			for _, m := range output.Messages {
				received = append(received, message{
					queue: queue, body: aws.ToString(m.Body),
					id: aws.ToString(m.MessageId), handle: aws.ToString(m.ReceiptHandle), sequence: m.Attributes["SequenceNumber"],
				})
			}
			more = len(output.Messages) > 0
		}
	}
	return received, nil
}

// delete deletes messages. A rejected receipt handle is not an error.
func (c restoreClient) delete(ctx context.Context, messages []message) error {
	return useHandles(messages, func(m message) error {
		_, err := c.sqs.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: c.url(m.queue), ReceiptHandle: &m.handle})
		return err
	})
}

// release makes messages visible. A rejected receipt handle is not an error.
func (c restoreClient) release(ctx context.Context, messages []message) error {
	return useHandles(messages, func(m message) error {
		_, err := c.sqs.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{QueueUrl: c.url(m.queue), ReceiptHandle: &m.handle})
		return err
	})
}

func useHandles(messages []message, use func(message) error) error {
	for _, m := range messages {
		err := use(m)
		if e, ok := errors.AsType[*awshttp.ResponseError](err); err != nil && (!ok || e.HTTPStatusCode()/100 != 4) {
			return err
		}
	}
	return nil
}

func isNotFound(err error) bool {
	_, queue := errors.AsType[*types.QueueDoesNotExist](err)
	_, topic := errors.AsType[*snstypes.NotFoundException](err)
	return queue || topic
}
