package export

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// bufferSize is the size of the I/O buffer for reading or writing an export.
const bufferSize = 64 << 10

// Write exports the state v as of now, holding one message body in memory at a time. Unreadable data is written as a
// Gap. A non-nil loss, which explains why the state itself is incomplete, is also written as a Gap. If Write returns an
// error, the output has no End record.
func Write(w io.Writer, v raftfsm.View, now sqs.Time, loss error) error {
	buffer := bufio.NewWriterSize(w, bufferSize)
	out := &writer{view: v, now: max(now, v.Now()), encoder: json.NewEncoder(buffer)}
	out.encoder.SetEscapeHTML(false)
	settings, totals := v.Settings(), v.Queues().Totals(out.now)
	header := &Header{
		Type: TypeHeader, Format: Format, Cluster: settings.ClusterID, Region: settings.Region, Account: settings.Account,
		Index: v.Applied(), TimeMS: int64(out.now), Messages: totals.Visible + totals.InFlight + totals.Delayed,
		OmitsIdentities: !v.Identities().IsEmpty(),
	}
	if settings.Partition != arns.Default {
		header.Partition = string(settings.Partition)
	}
	out.put(header)
	if loss != nil {
		out.put(&Gap{Type: TypeDamaged, What: fmt.Sprintf("all that happened after entry %d: %v", v.Applied(), loss)})
	}
	out.queues()
	out.topics()
	out.otherServices()
	out.put(&End{Type: TypeEnd, Counts: out.counts})
	if out.err != nil {
		return out.err
	}
	return buffer.Flush()
}

// writer holds the state of one call to Write. After an error it writes nothing more.
type writer struct {
	view    raftfsm.View
	now     sqs.Time
	encoder *json.Encoder
	counts  Counts
	err     error
}

func (w *writer) put(r Record) {
	if w.err == nil {
		w.counts.Add(r)
		w.err = w.encoder.Encode(r)
	}
}

// otherServices writes a Gap with the count of each kind of resource for which the format has no record type.
func (w *writer) otherServices() {
	for _, other := range usage.Others(w.view.Usage()) {
		w.put(&Gap{Type: TypeOmitted, What: fmt.Sprintf("%s: %d", other.Kind.Name, other.Count)})
	}
}
