package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/sqs"
)

const (
	// A search request examines at most maxScan messages. It also stops after reading maxScanBytes, or after collecting
	// maxFoundBytes of matches.
	maxScan       = 10_000
	maxScanBytes  = 64 << 20
	maxFoundBytes = 8 << 20

	scanStep    = 500                    // messages scanned between two pauses
	maxScanRest = 100 * time.Millisecond // caps a pause, because cluster time can jump
)

// messageFilter holds search criteria. A message must satisfy all of them.
type messageFilter struct {
	id         sqs.MessageID
	group      string
	contains   []byte
	attributes []string // NAME or NAME=VALUE
}

var errBadMessageID = errors.New("expected a MessageId such as 5fea7756-0ea4-451a-a703-a558b933e274")

func parseMessageFilter(r *http.Request) (messageFilter, error) {
	f := messageFilter{group: r.FormValue("group"), contains: []byte(r.FormValue("contains"))}
	f.attributes = slices.DeleteFunc(r.URL.Query()["attribute"], func(a string) bool { return a == "" })
	if text := r.FormValue("id"); text != "" {
		var ok bool
		if f.id, ok = ParseMessageID(text); !ok {
			return f, fmt.Errorf("invalid id %q: %w", text, errBadMessageID)
		}
	}
	return f, nil
}

func (f *messageFilter) isEmpty() bool {
	return f.id == sqs.MessageID{} && f.group == "" && !f.readsContent()
}

func (f *messageFilter) readsContent() bool { return len(f.contains) > 0 || len(f.attributes) > 0 }

func (f *messageFilter) matches(m cluster.PeekedMessage) bool {
	if f.group != "" && f.group != m.GroupID || f.id != (sqs.MessageID{}) && f.id != messageIDOf(m) {
		return false
	}
	if !f.readsContent() {
		return true
	}
	content, err := sqs.ParseContent(m.Content)
	if err != nil {
		return false
	}
	for _, wanted := range f.attributes {
		name, value, hasValue := strings.Cut(wanted, "=")
		if !slices.ContainsFunc(content.Attributes, func(a sqs.MessageAttribute) bool {
			return a.Name == name && (!hasValue || newMessageAttribute(a).Value == value)
		}) {
			return false
		}
	}
	return bytes.Contains(content.Body, f.contains)
}

// search peeks at the messages that match a filter. To protect client traffic, searches run one at a time and sleep as
// long as they work, so together they use at most about half a core.
func (s *server) search(ctx context.Context, queue sqs.QueueKey, a peekArguments) (found cluster.PeekPage, scanned int, err error) {
	s.searching.Lock()
	defer s.searching.Unlock()
	found = cluster.PeekPage{Next: a.after, More: true}
	for read, kept := 0, 0; found.More && scanned < a.scan && read < maxScanBytes; {
		began := s.Node.Now()
		page, err := s.Node.Peek(ctx, queue, a.state, found.Next, min(scanStep, a.scan-scanned))
		if err != nil {
			return found, scanned, err
		}
		for i, m := range page.Messages {
			scanned++
			read += len(m.Content)
			if !a.filter.matches(m) {
				continue
			}
			found.Messages = append(found.Messages, m)
			if kept += len(m.Content); len(found.Messages) == a.limit || kept >= maxFoundBytes {
				found.Next, found.More = m.Sequence, page.More || i+1 < len(page.Messages)
				return found, scanned, nil
			}
		}
		found.Next, found.More = page.Next, page.More
		time.Sleep(min(s.Node.Now().Sub(began), maxScanRest))
	}
	return found, scanned, nil
}
