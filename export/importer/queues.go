package importer

import (
	"context"
	"fmt"
	"maps"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/export"
)

// lateAttributes are set after the messages are sent, in this order, each on all queues before the next. The size limit
// or delay may have been set after the messages arrived, and a RedriveAllowPolicy after a RedrivePolicy that it would
// forbid. Policies also refer to resources that must be created first.
var lateAttributes = []string{"MaximumMessageSize", "DelaySeconds", "RedrivePolicy", "RedriveAllowPolicy", "Policy"}

// queue is a queue to be imported.
type queue struct {
	*export.Queue
	name string // display name, also the key in the journal
	line int
	url  *string // queue URL on the target broker
	read int     // number of this queue's messages read from the file so far
}

func queueName(account, name string) string { return "queue " + account + "/" + name }

func (im *importer) createQueues(ctx context.Context) error {
	for i, q := range im.plan.queues {
		im.Progress("queues created", i, len(im.plan.queues))
		err := im.findOrCreateQueue(ctx, q)
		if err == nil {
			err = im.identifyQueue(ctx, q)
		}
		if err != nil {
			return failure(q.line, q.name, err)
		}
		im.result.Queues++
	}
	return nil
}

func (im *importer) findOrCreateQueue(ctx context.Context, q *queue) error {
	client, noted := im.target.as(q.Account).sqs, im.journal.get(q.name)
	found, err := client.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: &q.Queue.Queue})
	switch {
	case err == nil:
		im.tellIfForeign(q.name)
		q.url = found.QueueUrl
		return nil
	case !isMissingQueue(err):
		return err
	case noted.Done > 0:
		return im.otherTarget()
	}
	if err := im.journal.setUnfinished(q.name, true); err != nil {
		return err
	}
	attributes := maps.Clone(q.Attributes)
	for _, name := range lateAttributes {
		delete(attributes, name)
	}
	made, err := client.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &q.Queue.Queue, Attributes: attributes, Tags: q.Tags})
	if err != nil {
		return err
	}
	q.url = made.QueueUrl
	return nil
}

// tellIfForeign informs the user that a queue or topic already exists, unless the journal has it from an earlier run.
func (im *importer) tellIfForeign(name string) {
	if _, met := im.journal.notes[name]; !met {
		im.Tell(name + " already exists; its attributes and tags are left unchanged")
	}
}

// identifyQueue verifies that the messages which the journal records as sent went to this same queue. It compares the
// ARN and creation time, which are the same on every node.
func (im *importer) identifyQueue(ctx context.Context, q *queue) error {
	got, err := im.target.as(q.Account).sqs.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{
		QueueUrl: q.url, AttributeNames: []types.QueueAttributeName{"QueueArn", "CreatedTimestamp"},
	})
	if err != nil {
		return err
	}
	identity := got.Attributes["QueueArn"] + " " + got.Attributes["CreatedTimestamp"]
	if noted := im.journal.get(q.name); noted.Done > 0 && noted.Target != identity {
		return im.otherTarget()
	}
	if err := im.target.learn(q.Account, q.name, got.Attributes["QueueArn"]); err != nil {
		return err
	}
	return im.journal.update(q.name, func(n *note) { n.Target = identity })
}

func (im *importer) otherTarget() error {
	return fmt.Errorf("%w %s: the messages it records were sent to another broker, or to a queue that has since been deleted", ErrJournal, im.Journal)
}

// finishQueues sets lateAttributes on the queues that the import created. A queue with a rejected attribute stays
// marked as unfinished, so that the next run tries again.
func (im *importer) finishQueues(ctx context.Context) error {
	refused := map[*queue]bool{}
	for _, name := range lateAttributes {
		for i, q := range im.plan.queues {
			im.Progress("queues processed for "+name, i, len(im.plan.queues))
			if q.Attributes[name] == "" || !im.journal.get(q.name).Unfinished {
				continue
			}
			err := im.setAttribute(ctx, q, name)
			refused[q] = refused[q] || err != nil
			if err := im.tolerate(q.line, name+" of "+q.name, err); err != nil {
				return err
			}
		}
	}
	for _, q := range im.plan.queues {
		if err := im.journal.setUnfinished(q.name, refused[q]); err != nil {
			return err
		}
	}
	return nil
}

// setAttribute sets one exported attribute on a queue. If the API rejects the value (for example, a policy whose
// dead-letter queue is missing), it retries with the import header and warns the user if that succeeds.
func (im *importer) setAttribute(ctx context.Context, q *queue, name string) error {
	client := im.target.as(q.Account).sqs
	in := &sqs.SetQueueAttributesInput{QueueUrl: q.url, Attributes: map[string]string{name: im.target.rename(q.Attributes[name])}}
	_, refusal := client.SetQueueAttributes(ctx, in)
	if !isRefusal(refusal) {
		return refusal
	}
	if _, err := client.SetQueueAttributes(ctx, in, sqs.WithAPIOptions(markImport)); err != nil {
		return refusal
	}
	im.Tell("imported although the API normally rejects it: " + failure(q.line, name+" of "+q.name, refusal).Error())
	return nil
}
