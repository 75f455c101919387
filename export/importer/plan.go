package importer

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/cespare/xxhash/v2"

	"holdfast.internal/export"
)

// plan holds everything to be imported from an export except the messages, which are only counted.
type plan struct {
	header        *export.Header
	queues        []*queue
	queueByName   map[string]*queue
	topics        []*topic
	subscriptions []subscription
	messages      int
	digest        *xxhash.Digest // hash of the messages of all accounts, in file order
}

// readPlan reads and checks a whole export.
func readPlan(ctx context.Context, file io.Reader, c Config) (*plan, error) {
	p := &plan{queueByName: map[string]*queue{}, digest: xxhash.New()}
	var found export.Counts
	err := eachRecord(ctx, file, c.Partial, func(record export.Record, line int) error {
		found.Add(record)
		c.Progress("lines checked", line, 0)
		if end, ok := record.(*export.End); ok && end.String() != found.String() {
			c.Tell(fmt.Sprintf("the file was edited: its last line lists %v, but it contains %v", end.Counts, found))
		}
		return p.add(record, line, c)
	})
	if err == nil && c.OnlyAccount != "" && len(p.queues)+len(p.topics)+len(p.subscriptions) == 0 {
		err = fmt.Errorf("the export contains no queues, topics or subscriptions of account %q", c.OnlyAccount)
	}
	return p, err
}

func (p *plan) add(record export.Record, line int, c Config) error {
	wanted := func(account string) bool { return c.OnlyAccount == "" || c.OnlyAccount == account }
	switch r := record.(type) {
	case *export.Header:
		p.header = r
	case *export.Queue:
		if q := (&queue{Queue: r, name: queueName(r.Account, r.Queue), line: line}); wanted(r.Account) {
			if first := p.queueByName[q.name]; first != nil {
				return fmt.Errorf("line %d: %s is already defined on line %d", line, q.name, first.line)
			}
			p.queues, p.queueByName[q.name] = append(p.queues, q), q
		}
	case *export.Message:
		name := queueName(r.Account, r.Queue)
		_, _ = fmt.Fprintln(p.digest, name, r.MessageID, len(r.Body), r.Body) // never fails
		if wanted(r.Account) {
			if p.queueByName[name] == nil {
				return fmt.Errorf(`line %d: %s has no line of type "queue" before this message`, line, name)
			}
			p.messages++
		}
	case *export.Topic:
		if wanted(r.Account) {
			p.topics = append(p.topics, &topic{Topic: r, name: "topic " + r.Account + "/" + r.Topic, line: line})
		}
	case *export.Subscription:
		if wanted(r.Owner) {
			p.subscriptions = append(p.subscriptions, subscription{r, line})
		}
	case *export.Gap:
		c.Tell(r.String())
	}
	return nil
}

// eachRecord calls visit for each record of an export. If partial is true, truncation is not an error.
func eachRecord(ctx context.Context, file io.Reader, partial bool, visit func(record export.Record, line int) error) error {
	reader := export.NewReader(file)
	for ctx.Err() == nil {
		record, err := reader.Next()
		if errors.Is(err, io.EOF) || partial && errors.Is(err, export.ErrTruncated) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := visit(record, reader.Line()); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}
