package bench

import (
	"crypto/tls"
	"fmt"
	"net/url"
	"os"
	"slices"
	"time"
)

// The protocols of SQS.
const (
	JSON  = "json"  // AWS JSON 1.0
	Query = "query" // AWS Query, with XML responses
)

// The HTTP clients that can generate the load.
const (
	// Standard is Go's net/http, which builds every request from scratch and costs about as much as an SDK. The
	// project's performance targets assume this client.
	Standard = "standard"
	// Raw writes prebuilt request bytes. That leaves more CPU time for the broker, and even more for the echo server.
	Raw = "raw"
)

// The phases, in the order in which they run by default.
const (
	phaseSend  = "send"
	phaseBatch = "batch"
	phaseDrain = "drain"
	phaseCycle = "cycle"
	phaseTrip  = "trip"
	phaseWake  = "wake"

	// These phases run only on request, because they need many subscriptions.
	phasePublish = "publish"
	phaseDeliver = "deliver"
	phasePost    = "post"

	// These phases also run only on request. They are reads, and transfer no messages.
	phaseAttributes = "attributes"
	phaseList       = "list"
)

// Phases returns the names of the default phases, in the order in which they run.
func Phases() []string {
	return []string{phaseSend, phaseBatch, phaseDrain, phaseCycle, phaseTrip, phaseWake}
}

// Limits on the values in Options.
const (
	maxConnections = 10_000
	maxBatch       = 10      // entries of a SendMessageBatch
	maxBody        = 1 << 20 // bytes of a message, and of a batch
	minBody        = stampSize
)

// Options configures a benchmark. A zero field selects the default.
type Options struct {
	// Endpoints are the URLs of the nodes to benchmark; the connections are spread over them. If it is empty, a node is
	// started from Binary, with its data in a temporary directory under the working directory.
	Endpoints   []string
	Signer      Signer        // signs requests if the Endpoints verify signatures
	TLS         *tls.Config   // for https Endpoints; default: trust the system's CAs
	Protocol    string        // JSON (default) or Query
	Client      string        // Standard (default) or Raw
	SDKHeaders  bool          // add the headers with which SDKs mark a first attempt
	Connections int           // default 64; at most 10,000
	Duration    time.Duration // length of one measurement; default 5 s
	Body        int           // bytes of a message body, 16 to 1 MiB; default 1,024
	Batch       int           // messages per send, 1 (default) to 10
	Queues      int           // number of queues, default 1; each connection uses one queue
	Unmatched   int           // for put-events and filtered-publish, additional rules or subscriptions that match no message
	Groups      int           // message groups; default 0, which means standard queues
	Phases      []string      // default: all of Phases()
	Backlogs    []string      // scenarios for Backlog: all, half, expiring; default all three
	Floor       bool          // also measure the echo server, as a baseline
	Rounds      int           // with Floor, pairs of echo server and broker measurements; default 5
	JSON        string        // path of the JSON report; "" writes none
	Binary      string        // holdfast binary for the node and the echo server; default: the running one
	Flags       []string      // extra flags for the node that the benchmark starts
	Version     string        // reported as "version"
}

func (o Options) withDefaults() (Options, error) {
	setDefault(&o.Protocol, JSON)
	setDefault(&o.Client, Standard)
	setDefault(&o.Connections, 64)
	setDefault(&o.Duration, 5*time.Second)
	setDefault(&o.Body, 1024)
	setDefault(&o.Batch, 1)
	setDefault(&o.Queues, 1)
	setDefault(&o.Rounds, 5)
	if len(o.Phases) == 0 {
		o.Phases = Phases()
	}
	if o.Binary == "" {
		self, err := os.Executable()
		if err != nil {
			return o, fmt.Errorf("find the running binary: %w", err)
		}
		o.Binary = self
	}
	return o, o.Validate()
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Validate returns an error for the first field whose value is neither zero nor in range.
func (o Options) Validate() error {
	for _, e := range o.Endpoints {
		u, err := url.Parse(e)
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
			return fmt.Errorf("endpoint %q: must be http://HOST:PORT", e)
		}
	}
	if o.Protocol != "" && o.Protocol != JSON && o.Protocol != Query {
		return fmt.Errorf("protocol %q: must be %s or %s", o.Protocol, JSON, Query)
	}
	if o.Client != "" && o.Client != Standard && o.Client != Raw {
		return fmt.Errorf("client %q: must be %s or %s", o.Client, Standard, Raw)
	}
	for _, phase := range o.Phases {
		if known := append(Phases(), phasePublish, phaseDeliver, phasePost, phaseAttributes, phaseList); !slices.Contains(known, phase) {
			return fmt.Errorf("phase %q: must be one of %v", phase, known)
		}
	}
	for _, name := range o.Backlogs {
		if !slices.ContainsFunc(backlogForms(), func(f backlogForm) bool { return f.name == name }) {
			return fmt.Errorf("backlog %q: must be all, half or expiring", name)
		}
	}
	for _, n := range []struct {
		name           string
		value, low, up int
	}{
		{"connections", o.Connections, 1, maxConnections},
		{"body", o.Body, minBody, maxBody},
		{"batch", o.Batch, 1, maxBatch},
		{"queues", o.Queues, 1, 1_000_000},
		{"groups", o.Groups, 0, maxGroups},
		{"rounds", o.Rounds, 1, 1000},
	} {
		if n.value != 0 && (n.value < n.low || n.value > n.up) {
			return fmt.Errorf("%s %d: must be %d to %d", n.name, n.value, n.low, n.up)
		}
	}
	if o.Duration < 0 {
		return fmt.Errorf("duration %v: must be greater than 0", o.Duration)
	}
	if o.Body*o.Batch > maxBody {
		return fmt.Errorf("batch %d of %d bytes: the total must be at most %d bytes", o.Batch, o.Body, maxBody)
	}
	return nil
}
