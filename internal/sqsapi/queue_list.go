package httpapi

import (
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sqs"
)

var (
	queueURLs       = wire.List{JSON: "QueueUrls", Query: "QueueUrl"}
	sourceQueueURLs = wire.List{JSON: "queueUrls", Query: "QueueUrl"} // AWS spells it so
)

func listQueues(r *request) error {
	prefix, _ := r.in.Text("QueueNamePrefix")
	page := r.readPage()
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	after, invalid := page.after(prefix)
	if invalid != nil {
		return invalid
	}
	listed, err := do[sqs.ListQueuesResult](r, sqs.ListQueues{
		Account: r.caller.account, Prefix: prefix, After: after, Limit: page.limit(),
	})
	if err != nil || len(listed.Names) == 0 {
		return err
	}
	base := r.baseURL() + "/" + r.caller.account + "/"
	r.out.OpenList(queueURLs)
	for _, name := range listed.Names {
		r.out.Item(queueURLs, base+name)
	}
	r.out.CloseList(queueURLs)
	if listed.More && page.limited {
		r.out.Text("NextToken", pageToken(prefix, listed.Names[len(listed.Names)-1]))
	}
	return nil
}

func listDeadLetterSourceQueues(r *request) error {
	queue := r.queue()
	page := r.readPage()
	if err := r.check(queue); err != nil {
		return err
	}
	token, invalid := page.after(queue.Name)
	if invalid != nil {
		return r.invalid(queue, invalid)
	}
	c := sqs.ListDeadLetterSourceQueues{Queue: queue, Limit: page.limit()}
	c.After.Account, c.After.Name, _ = strings.Cut(token, "/")
	listed, err := do[sqs.ListDeadLetterSourceQueuesResult](r, c)
	if err != nil || len(listed.Queues) == 0 {
		return err
	}
	r.out.OpenList(sourceQueueURLs)
	for _, source := range listed.Queues {
		r.out.Item(sourceQueueURLs, r.queueURL(source))
	}
	r.out.CloseList(sourceQueueURLs)
	if last := listed.Queues[len(listed.Queues)-1]; listed.More && page.limited {
		r.out.Text("NextToken", pageToken(queue.Name, last.Account+"/"+last.Name))
	}
	return nil
}
