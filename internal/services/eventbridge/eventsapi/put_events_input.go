package eventsapi

import (
	"cmp"
	"fmt"
	"unicode/utf8"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The limits of PutEvents (EventBridge user guide, "Sending events with PutEvents").
const (
	maxEntries     = 10
	maxEntriesSize = 1 << 20 // total bytes of Source, DetailType, Detail and Resources, plus timeSize for each Time
	timeSize       = 14

	maxSource      = 256 // this limit and the three below are in characters
	maxDetailType  = 128
	maxResource    = 2048
	maxTraceHeader = 500
)

// envelopeSize is the approximate number of bytes that an event's JSON adds to the members of its entry.
const envelopeSize = 256

// entryInput is a PutEvents entry, parsed only as far as authorization requires.
type entryInput struct {
	awsshape.Input
	bus  events.BusKey
	keys targetapi.Event
}

// entries parses the PutEvents entries. The handler, authorization and audit log all use it, so they cannot disagree.
func (in input) entries() ([]entryInput, error) {
	if in.Has("EndpointId") {
		return nil, targetapi.Unsupported("EndpointId", "There are no global endpoints.")
	}
	in.Require("Entries")
	items := in.Structures("Entries", maxEntries)
	if len(items) == 0 && in.Err() == nil {
		in.Violate("Entries", "[]", "have length greater than or equal to 1")
	}
	entries := make([]entryInput, len(items))
	for i, item := range items {
		bus, err := in.busKey(item.Text("EventBusName", 1, maxARN))
		if err != nil {
			return nil, cmp.Or(in.Err(), err)
		}
		keys := targetapi.Event{Source: item.Text("Source", 0, awsshape.Unlimited), DetailType: item.Text("DetailType", 0, awsshape.Unlimited)}
		entries[i] = entryInput{item, bus, keys}
	}
	return entries, in.Err()
}

// entry tracks one PutEvents entry until it is accepted or has failed.
type entry struct {
	bus         events.BusKey
	id          sns.MessageID
	json        []byte
	traceHeader string

	accepted bool
	failure  *entryFailure
}

func (e *entry) settled() bool { return e.accepted || e.failure != nil }

// entryFailure is the ErrorCode and the ErrorMessage of an entry.
type entryFailure struct{ code, message string }

// readEntries builds the JSON of each valid entry. An error fails the whole request.
func readEntries(r *awsapi.Request) ([]entry, error) {
	in := inputOf(r)
	items, err := in.entries()
	if err != nil {
		return nil, err
	}
	entries := make([]entry, len(items))
	now, requestTrace, total := int64(r.State.Now()), r.TraceHeader(), 0
	relayed, synced := r.Settings.RelayedSources, false
	for i, item := range items {
		e := &entries[i]
		*e = entry{bus: item.bus, id: r.Config.NewID(), traceHeader: cmp.Or(item.Text("TraceHeader", 1, maxTraceHeader), requestTrace)}
		event, size := item.event(now)
		if total += size; total > maxEntriesSize {
			return nil, validationError("Total size of the entries in the request is over the limit.")
		}
		if !synced && !eventformat.MayPut(event.Source, relayed) { // this node may not have applied a recent change of the setting
			if err := r.State.Sync(r.Context()); err != nil {
				return nil, err
			}
			relayed, synced = r.State.Settings().RelayedSources, true
		}
		if e.failure = checkEvent(&event, e.traceHeader, relayed); e.failure != nil {
			continue
		}
		var id [36]byte
		event.ID, event.Account, event.Region = string(wire.AppendUUID(id[:0], e.id)), in.account, in.scope.Region
		// Reject an oversized event now. AWS accepts it, and then fails to deliver it to a queue.
		if e.json = event.Append(r.Buffer(envelopeSize + size)); len(e.json) > target.MaxBodySize {
			e.failure = invalidArgument("Detail", "The event is larger than %d bytes, including its metadata.", target.MaxBodySize)
		}
	}
	return entries, in.Err()
}

// event reads the rest of the entry, and returns the size that counts toward maxEntriesSize.
func (e *entryInput) event(now int64) (event eventformat.Event, size int) {
	event = eventformat.Event{
		Source: e.keys.Source, DetailType: e.keys.DetailType, Time: now,
		Resources: e.Texts("Resources", awsshape.Unlimited, 0, maxResource), Detail: e.Text("Detail", 0, awsshape.Unlimited),
	}
	size = len(event.Source) + len(event.DetailType) + len(event.Detail)
	for _, resource := range event.Resources {
		size += len(resource)
	}
	if e.Has("Time") {
		event.Time, size = e.Time("Time").UnixMilli(), size+timeSize
	}
	return event, size
}

func checkEvent(e *eventformat.Event, traceHeader, relayedSources string) *entryFailure {
	if failure := cmp.Or(
		checkRequired("Source", e.Source, maxSource), checkRequired("DetailType", e.DetailType, maxDetailType),
		checkRequired("Detail", e.Detail, maxEntriesSize),
	); failure != nil {
		return failure
	}
	switch {
	case !eventformat.MayPut(e.Source, relayedSources): // prevents clients from forging the events of alarms and schedules
		return &entryFailure{"NotAuthorizedForSourceException", "Not authorized for the source. To relay events from AWS, add it to the relayed-sources setting."}
	case !eventformat.ValidDetail(e.Detail):
		return &entryFailure{"MalformedDetail", "Detail is malformed."}
	case !sqs.ValidText([]byte(traceHeader)):
		return invalidArgument("TraceHeader", "TraceHeader has characters that a message cannot have.")
	}
	return nil
}

func checkRequired(name, value string, maxLength int) *entryFailure {
	switch {
	case value == "":
		return invalidArgument(name, "%s is a required argument.", name)
	case len(value) > maxLength && utf8.RuneCountInString(value) > maxLength:
		return invalidArgument(name, "%s can't have more than %d characters.", name, maxLength)
	}
	return nil
}

func invalidArgument(name, format string, args ...any) *entryFailure {
	return &entryFailure{"InvalidArgument", "Parameter " + name + " is not valid. Reason: " + fmt.Sprintf(format, args...)}
}
