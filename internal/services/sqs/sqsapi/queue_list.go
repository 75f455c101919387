package sqsapi

import (
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

var (
	queueURLs       = wire.List{JSON: "QueueUrls", Query: "QueueUrl"}
	sourceQueueURLs = wire.List{JSON: "queueUrls", Query: "QueueUrl"} // AWS starts this JSON member in lower case
)

func listQueues(r *request) error {
	prefix, _ := r.In.Text("QueueNamePrefix")
	page := readPage(r)
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	after, invalid := page.after(prefix)
	if invalid != nil {
		return invalid
	}
	listed, err := awsapi.Do[sqs.ListQueuesResult](r, sqs.ListQueues{
		Account: r.Caller.Account, Prefix: prefix, After: after, Limit: page.limit(),
	})
	if err != nil || len(listed.Names) == 0 {
		return err
	}
	base := r.BaseURL() + "/" + r.Caller.Account + "/"
	r.Out.OpenList(queueURLs)
	for _, name := range listed.Names {
		r.Out.Item(queueURLs, base+name)
	}
	r.Out.CloseList(queueURLs)
	if listed.More && page.limited {
		r.Out.Text("NextToken", awsapi.PageToken(prefix, listed.Names[len(listed.Names)-1]))
	}
	return nil
}

func listDeadLetterSourceQueues(r *request) error {
	queue := requestQueue(r)
	page := readPage(r)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	token, invalid := page.after(queue.Name)
	if invalid != nil {
		return invalidFor(r, queue, invalid)
	}
	c := sqs.ListDeadLetterSourceQueues{Queue: queue, Limit: page.limit()}
	c.After.Account, c.After.Name, _ = strings.Cut(token, "/")
	listed, err := awsapi.Do[sqs.ListDeadLetterSourceQueuesResult](r, c)
	if err != nil || len(listed.Queues) == 0 {
		return err
	}
	r.Out.OpenList(sourceQueueURLs)
	for _, source := range listed.Queues {
		r.Out.Item(sourceQueueURLs, queueURL(r, source))
	}
	r.Out.CloseList(sourceQueueURLs)
	if last := listed.Queues[len(listed.Queues)-1]; listed.More && page.limited {
		r.Out.Text("NextToken", awsapi.PageToken(queue.Name, last.Account+"/"+last.Name))
	}
	return nil
}
