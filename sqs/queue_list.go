package sqs

import "strings"

// ListQueues lists the names of an account's queues in ascending order.
type ListQueues struct {
	Account string
	Prefix  string // name prefix to filter by; empty matches all
	After   string // return only names greater than this; empty for the first page
	Limit   int    // maximum number of names, 1–1,000
}

// ListQueuesResult lists names in ascending order.
type ListQueuesResult struct {
	Names []string
	More  bool // there are names after the last one
}

// Target implements Command.
func (c ListQueues) Target() QueueKey { return QueueKey{Account: c.Account} }

func (ListQueues) readOnly() {}

func (ListQueuesResult) sqsResult() {}

func (c ListQueues) apply(s *State, _ Moment) (Result, []Event, *Error) {
	from := s.place(QueueKey{Account: c.Account, Name: max(c.Prefix, c.After)})
	var r ListQueuesResult
	for _, q := range s.directory[from:] {
		if q.key.Account != c.Account || !strings.HasPrefix(q.key.Name, c.Prefix) {
			break
		}
		if c.After != "" && q.key.Name == c.After {
			continue
		}
		if len(r.Names) >= c.Limit {
			r.More = true
			break
		}
		r.Names = append(r.Names, q.key.Name)
	}
	return r, nil, nil
}

// GetQueueUrl checks that a queue exists.
type GetQueueUrl struct{ Queue QueueKey } //nolint:revive // the name of the AWS action

// Target implements Command.
func (c GetQueueUrl) Target() QueueKey { return c.Queue }

func (GetQueueUrl) readOnly() {}

func (c GetQueueUrl) apply(s *State, _ Moment) (Result, []Event, *Error) {
	if _, err := s.found(c.Queue); err != nil {
		return nil, nil, err
	}
	return Done{}, nil, nil
}
