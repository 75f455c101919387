package eventsapi

import (
	"errors"
	"iter"
	"net/http"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

var resultEntries = wire.List{JSON: "Entries"}

// putEvents proposes one command for each bus named by the valid entries.
//
// Until a bus has accepted its events, an error fails the whole request, which SDKs then retry. After that, a retry
// would duplicate the accepted events, so an error fails only the entries that were not accepted.
func putEvents(r *awsapi.Request) error {
	entries, err := readEntries(r)
	if err != nil {
		return err
	}
	accepted := false
	var clusterFailure *entryFailure // a cluster-wide failure; the remaining buses are skipped, as they would probably fail too
	for i := range entries {
		if entries[i].settled() {
			continue
		}
		failure := clusterFailure
		if failure == nil {
			err := publish(r, entries[i:])
			_, ofThisBus := errors.AsType[*sns.Error](err)
			switch {
			case err == nil:
				accepted = true
			case !accepted:
				return publishError(r, err)
			case ofThisBus:
				failure = failureOf(r, publishError(r, err))
			default:
				failure = failureOf(r, err)
				clusterFailure = failure
			}
		}
		for e := range pendingOfFirstBus(entries[i:]) {
			e.accepted, e.failure = failure == nil, failure
		}
	}
	writeResults(r.Out, entries)
	return nil
}

// pendingOfFirstBus yields the entries for the first entry's bus that are not yet accepted or failed.
func pendingOfFirstBus(entries []entry) iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		for i := range entries {
			if e := &entries[i]; e.bus == entries[0].bus && !e.settled() && !yield(e) {
				return
			}
		}
	}
}

// publish proposes the pending entries for the first entry's bus as one command.
func publish(r *awsapi.Request, entries []entry) error {
	c := sns.PublishEvents{Topic: entries[0].bus.Topic(), Events: make([]sns.EventEntry, 0, len(entries))}
	bodies := make([][]byte, 0, len(entries))
	for e := range pendingOfFirstBus(entries) {
		c.Events, bodies = append(c.Events, sns.EventEntry{ID: e.id, TraceHeader: e.traceHeader}), append(bodies, e.json)
	}
	_, err := awsapi.Do[any](r, c, bodies...)
	return err
}

// publishError translates errors from package sns into EventBridge API errors.
func publishError(r *awsapi.Request, err error) error {
	e, ok := errors.AsType[*sns.Error](err)
	switch {
	case ok && e.Code == sns.Throttling:
		return awsapi.Overloaded.With("Rate exceeded: the event bus or one of its targets has too many unfinished events or pending deliveries.")
	case ok && e.Code == sns.OverLimit:
		r.ObserveQuota(r.Caller.Account, "storage")
		return errLimitExceeded.With(quotaMessage(e))
	}
	return err
}

// quotaMessage rewords an SNS storage quota error for EventBridge clients.
func quotaMessage(e *sns.Error) string {
	const result = ", so the events were not accepted. Consume or purge messages."
	switch e.Reason {
	case sns.ReasonAccountFull:
		return "Account " + e.Args[0] + " has reached its storage quota of " + e.Args[1] + " messages" + result
	case sns.ReasonQueueFull:
		return "The target queue " + e.Args[0] + "/" + e.Args[1] + " has reached a storage quota" + result
	case sns.ReasonForeignQueueFull:
		return "A queue outside account " + e.Args[0] + " that is subscribed to a target topic has reached a storage quota" + result
	}
	return words.SNS(e)
}

// failureOf converts err to a per-entry failure. Except for an exceeded storage quota, it uses one of the two codes
// that the API reference lists as retryable.
func failureOf(r *awsapi.Request, err error) *entryFailure {
	switch e := r.EntryError(err); {
	case e.Status >= http.StatusInternalServerError:
		return &entryFailure{"InternalFailure", e.Message}
	case e.Code == errLimitExceeded.Code:
		return &entryFailure{e.Code, e.Message}
	default:
		return &entryFailure{"ThrottlingException", e.Message}
	}
}

func writeResults(out awsapi.Output, entries []entry) {
	var failed int64
	out.OpenList(resultEntries)
	for i := range entries {
		out.OpenStruct(resultEntries)
		if e := &entries[i]; e.accepted {
			out.UUID("EventId", e.id)
		} else {
			out.Text("ErrorCode", e.failure.code)
			out.Text("ErrorMessage", e.failure.message)
			failed++
		}
		out.CloseStruct(resultEntries)
	}
	out.CloseList(resultEntries)
	out.Int("FailedEntryCount", failed)
}

// mayPutEvents authorizes each entry on its bus. If any entry is denied, the whole request fails.
func mayPutEvents(r *awsapi.Request, action string) error {
	in := inputOf(r)
	items, err := in.entries()
	if err != nil || !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	for i := range items {
		r.NoteEntry(&items[i].keys)
		if err := r.AuthorizeResource(action, raftfsm.KeyOf(items[i].bus.ResourceID()), false); err != nil {
			return err
		}
	}
	return nil
}
