package history

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// Recorder writes a history and also keeps it in memory. It is safe for concurrent use.
type Recorder struct {
	start time.Time

	mu         sync.Mutex
	w          io.Writer
	operations []Operation // indexed by ID
	err        error       // first write error
}

// NewRecorder starts a history at time zero. Each line is written to w immediately; pass io.Discard to keep the history
// in memory only.
func NewRecorder(w io.Writer) *Recorder {
	return &Recorder{start: time.Now(), w: w}
}

// Now returns the time since the start of the history.
func (r *Recorder) Now() time.Duration { return time.Since(r.start) }

// Invoke records that the operations are about to be sent in one request, and returns them with ID and Call set.
func (r *Recorder) Invoke(operations ...Operation) []Operation {
	r.mu.Lock()
	defer r.mu.Unlock()
	invoked := slices.Clone(operations)
	now := r.Now()
	for i := range invoked {
		o := &invoked[i]
		o.ID, o.Call, o.Return, o.Outcome = int64(len(r.operations)), now, Never, Info
		r.operations = append(r.operations, *o)
		r.write(invokeLine(*o))
	}
	return invoked
}

// Complete records the response to operations returned by Invoke. The caller must have set their Outcome and results.
func (r *Recorder) Complete(operations ...Operation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.Now()
	for _, o := range operations {
		o.Return = now
		line := completionLine(o)
		if o.Outcome == Info {
			o.Return = Never
		}
		r.operations[o.ID] = o
		r.write(line)
	}
}

// Fault records an instantaneous fault injected by the harness.
func (r *Recorder) Fault(text string) { r.StartFault("", nil, text)() }

// StartFault records the start of a fault on the given nodes, and returns a function that records its end.
func (r *Recorder) StartFault(name string, nodes []string, text string) (end func()) {
	return r.begin(Operation{Kind: Fault, Fault: name, Nodes: nodes, Text: text})
}

// Stall records that the harness has just stalled for the given duration.
func (r *Recorder) Stall(length time.Duration) { r.begin(Operation{Kind: Stall, Wait: length})() }

func (r *Recorder) begin(o Operation) (end func()) {
	o = r.Invoke(o)[0]
	o.Outcome = OK
	return func() { r.Complete(o) }
}

func (r *Recorder) write(l line) {
	if r.err != nil {
		return
	}
	b, err := json.Marshal(l)
	if err == nil {
		_, err = r.w.Write(append(b, '\n'))
	}
	if err != nil {
		r.err = fmt.Errorf("write history: %w", err)
	}
}

// Operations returns the history so far, indexed by ID. Operations without a response have the outcome Info.
func (r *Recorder) Operations() []Operation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.operations)
}

// Err returns the first error met in writing the history.
func (r *Recorder) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}
