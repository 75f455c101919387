package export

import (
	"cmp"
	"errors"
	"fmt"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func (h *Header) check() error {
	if h.Format != Format {
		return fmt.Errorf("the export has format %d, but this release reads only format %d", h.Format, Format)
	}
	return cmp.Or(required("region", h.Region), checkAccount("account", h.Account))
}

func (q *Queue) check() error { return checkQueue(q.Account, q.Queue) }

func (m *Message) check() error {
	switch m.State {
	case "", Visible, InFlight, Delayed:
	default:
		return fmt.Errorf(`"state" is %q; expected visible, inflight or delayed`, m.State)
	}
	if sqs.IsFIFO(m.Queue) && m.GroupID == "" {
		return errors.New(`a message in a FIFO queue needs a "group_id"`)
	}
	return cmp.Or(checkQueue(m.Account, m.Queue), required("body", m.Body))
}

func (t *Topic) check() error { return checkTopic(t.Account, t.Topic) }

func (s *Subscription) check() error {
	return cmp.Or(checkTopic(s.Account, s.Topic), checkAccount("owner", s.Owner),
		required("protocol", s.Protocol), required("endpoint", s.Endpoint))
}

func (g *Gap) check() error { return required("what", g.What) }

func (*End) check() error { return nil }

func required(member, value string) error {
	if value == "" {
		return fmt.Errorf("%q is missing or empty", member)
	}
	return nil
}

func checkAccount(member, id string) error {
	if !arns.IsAccountID(id) {
		return fmt.Errorf("%q is %q; expected 12 digits", member, id)
	}
	return nil
}

func checkQueue(account, name string) error {
	if !sqs.ValidQueueName(name) {
		return fmt.Errorf("%q is not a valid queue name", name)
	}
	return checkAccount("account", account)
}

func checkTopic(account, name string) error {
	if sns.ValidateTopicName(name, sns.IsFIFO(name)) != nil {
		return fmt.Errorf("%q is not a valid topic name", name)
	}
	return checkAccount("account", account)
}
