package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/sqs"
)

// requestQueue returns the queue that a request targets, or the zero key if it names none that the caller may use.
func requestQueue(r *request) sqs.QueueKey {
	if r.Enforced() {
		key := r.Resource()
		return sqs.QueueKey{Account: key.Account, Name: key.Name}
	}
	return own(r, namedQueue(r))
}

// namedQueue returns the queue that a request names by its QueueUrl or, in the Query
// protocol, by the path that it was sent to.
func namedQueue(r *request) sqs.QueueKey {
	text, ok := r.In.Text("QueueUrl")
	if !ok {
		return pathQueue(r)
	}
	key, ok := sqsdraft.ParseQueueURL(text)
	if !ok {
		return sqs.QueueKey{}
	}
	if key.Account == "" {
		key.Account = r.Caller.Account
	}
	return key
}

// pathQueue returns the queue whose URL a Query request was sent to, or the zero key if there is none.
func pathQueue(r *request) (key sqs.QueueKey) {
	if r.IsQuery() {
		key, _ = sqsdraft.ParseQueuePath(string(r.HTTP.URI().PathOriginal()))
	}
	return key
}

// AtQueueURL reports whether a Query request was sent to the URL of a queue.
func AtQueueURL(r *request) bool { return pathQueue(r).Name != "" }

// own returns key if the queue is in the caller's account. Otherwise it returns the zero key, so that other accounts'
// queues appear not to exist.
func own(r *request, key sqs.QueueKey) sqs.QueueKey {
	if key.Account != r.Caller.Account {
		return sqs.QueueKey{}
	}
	return key
}

// queueURL returns a queue's URL, using the address at which the requesting client reaches the API.
func queueURL(r *request, key sqs.QueueKey) string {
	return r.BaseURL() + "/" + key.Account + "/" + key.Name
}

func getQueueURL(r *request) error {
	name, named := r.In.Text("QueueName")
	owner, owned := r.In.Text("QueueOwnerAWSAccountId")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	queue := sqs.QueueKey{Account: r.Caller.Account, Name: name}
	switch {
	case r.Allowed():
		queue = requestQueue(r)
	case !named:
		return noQueueName()
	case name == "":
		return sqs.ValidateQueueName(name, false)
	case owned && owner != r.Caller.Account:
		return accessDenied(r)
	case !sqs.ValidQueueName(name):
		return sqs.NoSuchQueue()
	}
	if _, err := awsapi.Do[any](r, sqs.GetQueueUrl{Queue: queue}); err != nil {
		return err
	}
	r.Out.Text("QueueUrl", queueURL(r, queue))
	return nil
}

// checkRead is called after all parameters have been read. It returns the first type error, or else QueueDoesNotExist
// if the request names no valid queue.
func checkRead(r *request, queue sqs.QueueKey) error {
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if queue.Name == "" {
		return sqs.NoSuchQueue()
	}
	return nil
}

// invalidFor returns the parameter error err, unless the queue does not exist, which AWS reports first.
func invalidFor(r *request, queue sqs.QueueKey, err *sqs.Error) error {
	if _, missing := awsapi.Do[any](r, sqs.GetQueueUrl{Queue: queue}); missing != nil {
		return missing
	}
	return err
}
