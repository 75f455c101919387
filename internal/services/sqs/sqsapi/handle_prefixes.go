package sqsapi

import (
	"slices"
	"strings"
	"time"

	"holdfast.internal/sqs"
)

// handlePrefixes are a Holdfast extension: ChangeMessageVisibility accepts PREFIX:HANDLE as a receipt handle. A plain
// handle never contains a colon.
var handlePrefixes = map[string]sqs.MessageAction{
	"defer":       sqs.ActionDefer,
	"dead-letter": sqs.ActionDeadLetter,
	"park":        sqs.ActionPark,
}

// parseControl parses a receipt handle with an optional prefix. Before sqs.ControlsVersion a prefix makes the handle
// invalid, as it does on a node that has not been upgraded.
func parseControl(r *request, handle string, seconds int64) (e sqs.ControlEntry, err *sqs.Error) {
	prefix, rest, _ := strings.Cut(handle, ":")
	if action, ok := handlePrefixes[prefix]; ok && rest != "" && r.Settings.Version >= sqs.ControlsVersion {
		e.Action, handle = action, rest
	}
	e.Timeout = time.Duration(seconds) * time.Second
	e.Receipt, err = parseHandle(r, handle)
	return e, err
}

// visibilityCommand returns ControlMessages if an entry has a prefix, or else a command that all versions support.
func visibilityCommand(queue sqs.QueueKey, entries ...sqs.ControlEntry) sqs.Command {
	if slices.ContainsFunc(entries, func(e sqs.ControlEntry) bool { return e.Action != sqs.ActionChangeVisibility }) {
		return sqs.ControlMessages{Queue: queue, Entries: slices.Clone(entries)} // the copy lets the caller's slice stay on the stack
	}
	c := sqs.ChangeMessageVisibilityBatch{Queue: queue, Entries: make([]sqs.VisibilityEntry, len(entries))}
	for i, e := range entries {
		c.Entries[i] = sqs.VisibilityEntry{Receipt: e.Receipt, Timeout: e.Timeout}
	}
	return c
}
