package bench

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
)

// dimension is a quantity that Scale varies, such as the number of queues or connections.
type dimension struct {
	name        string
	large       int // the large size, which is ten times the usual size
	least, most int // allowed range of large
	prepare     func(*scaleLoad, context.Context) error
	limit       func() (most int, why string) // returns the largest size that this machine allows; may be nil
	perByte     bool                          // compare cost per byte, because an operation's work grows with the size
}

func dimensions() []dimension {
	return []dimension{
		{name: "busy", large: 10_000, least: scaleFactor, most: 1_000_000, prepare: (*scaleLoad).busyQueues},
		{name: "queues", large: 100_000, least: scaleFactor, most: 1_000_000, prepare: (*scaleLoad).idleQueues},
		{name: "connections", large: 20_000, least: scaleFactor, most: 50_000, prepare: (*scaleLoad).connections, limit: connectionLimit},
		{name: "backlog", large: 30_000_000, least: scaleFactor, most: 1_000_000_000, prepare: (*scaleLoad).backlog},
		{name: "groups", large: 1_000_000, least: scaleFactor, most: maxGroups, prepare: (*scaleLoad).groups},
		{name: "body", large: 64 << 10, least: scaleFactor * minBody, most: maxBody, prepare: (*scaleLoad).bodies, perByte: true},
	}
}

// ValidateScale returns an error for the first name that Scale does not accept. A name is "all" or a dimension,
// optionally followed by "=N" to override the dimension's large size.
func ValidateScale(names []string) error {
	_, err := chooseDimensions(names)
	return err
}

func chooseDimensions(names []string) ([]dimension, error) {
	all := dimensions()
	var chosen []dimension
	for _, text := range names {
		if text = strings.TrimSpace(text); text == "all" {
			chosen = append(chosen, all...)
			continue
		}
		name, size, sized := strings.Cut(text, "=")
		i := slices.IndexFunc(all, func(d dimension) bool { return d.name == name })
		if i < 0 {
			return nil, fmt.Errorf("scale %q: must be all, busy, queues, connections, backlog, groups or body", text)
		}
		d := all[i]
		if sized {
			var err error
			if d.large, err = strconv.Atoi(size); err != nil || d.large < d.least || d.large > d.most {
				return nil, fmt.Errorf("scale %q: the size must be %d to %d", text, d.least, d.most)
			}
		}
		chosen = append(chosen, d)
	}
	return chosen, nil
}

// connectionLimit returns a connection count just below the 75% of the open file limit that a node allows clients.
func connectionLimit() (most int, why string) {
	files := int(procField(os.Getpid(), "limits", "Max open files"))
	if files == 0 {
		return math.MaxInt, ""
	}
	return files / 10 * 7, "because of the open file limit (ulimit -Hn)"
}

// busyQueues prepares l.size queues, and spreads the operations over them in round-robin order.
func (l *scaleLoad) busyQueues(ctx context.Context) error { return l.open(ctx, l.size) }

// idleQueues prepares l.size queues, and directs all operations to the first.
func (l *scaleLoad) idleQueues(ctx context.Context) error {
	if err := l.open(ctx, l.size); err != nil {
		return err
	}
	l.target.queues = l.target.queues[:1]
	return nil
}

// connections prepares l.size connections, each of which keeps one request in flight.
func (l *scaleLoad) connections(ctx context.Context) error {
	l.options.Connections = l.size
	return l.open(ctx, 1)
}

// backlog prepares a queue with l.size messages, so that operations append to the backlog and receive the oldest.
func (l *scaleLoad) backlog(ctx context.Context) error {
	if err := l.open(ctx, 1); err != nil {
		return err
	}
	return l.stock(ctx)
}

// groups prepares a backlog in a FIFO queue, with a separate message group for each message.
func (l *scaleLoad) groups(ctx context.Context) error {
	l.options.Groups = l.size
	return l.backlog(ctx)
}

// bodies prepares operations whose message bodies are l.size bytes long.
func (l *scaleLoad) bodies(ctx context.Context) error {
	l.options.Body = l.size
	return l.open(ctx, 1)
}
