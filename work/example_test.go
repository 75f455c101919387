package work_test

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"holdfast.internal/work"
)

type payment struct {
	ID    string `json:"id"`
	Cents int    `json:"cents"`
}

// ledger simulates a database with a balance and an inbox table.
type ledger struct {
	mu      sync.Mutex
	inbox   map[string]bool
	balance int
}

// Seen implements work.Inbox: SELECT 1 FROM inbox WHERE key = $1.
func (l *ledger) Seen(_ context.Context, key string) (bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.inbox[key], nil
}

// credit simulates one transaction: INSERT INTO inbox … ON CONFLICT DO NOTHING, followed by the UPDATE only if a row
// was inserted.
func (l *ledger) credit(key string, cents int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.inbox[key] {
		l.inbox[key] = true
		l.balance += cents
	}
	return nil
}

// An idempotent handler credits each payment once, however often it is sent or delivered.
func Example() {
	client, queueURL, cleanup := exampleQueue( // an *sqs.Client, and a queue with three messages
		`{"id": "p1", "cents": 500}`,
		`{"id": "p2", "cents": 250}`,
		`{"id": "p1", "cents": 500}`, // a duplicate from a producer retry
	)
	defer cleanup()
	db := &ledger{inbox: map[string]bool{}}

	handler := func(_ context.Context, m *work.Message) error {
		var p payment
		if err := json.Unmarshal([]byte(m.Body), &p); err != nil {
			return work.Permanent(err)
		}
		return db.credit(m.Key, p.Cents)
	}
	worker := work.New(client, queueURL, handler, work.Options{
		Inbox: db,
		Key: func(m *work.Message) string {
			var p payment
			_ = json.Unmarshal([]byte(m.Body), &p) // the handler reports an invalid body
			return p.ID
		},
		MaxMessages: 3, // a real service omits this, and passes Run a context from signal.NotifyContext
	})
	if err := worker.Run(context.Background()); err != nil {
		fmt.Println(err)
	}
	fmt.Println("balance:", db.balance)
	// Output: balance: 750
}
