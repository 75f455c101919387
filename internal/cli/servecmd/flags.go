package servecmd

import (
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/raftfsm"
)

// serveFlags is the startup configuration of a node. Flags in the "settings" group only supply the initial replicated
// settings when a cluster is bootstrapped.
type serveFlags struct {
	Config      configFlag `placeholder:"FILE" help:"Read flags from a YAML or JSON file whose keys are flag names."`
	PrintConfig bool       `help:"Validate the configuration, print it as JSON and exit."`

	Data   string `default:"./holdfast-data" type:"path" placeholder:"DIR" help:"Data directory (default: ${default})."`
	Listen string `default:"127.0.0.1:4566" placeholder:"HOST:PORT" help:"Listen address of the AWS APIs (default: ${default})."`
	Admin  string `default:"127.0.0.1:4567" placeholder:"HOST:PORT" help:"Listen address of the admin port, which serves the CLI, console and metrics (default: ${default})."`
	Node   string `default:"n1" placeholder:"NAME" help:"Name of this node, unique in its cluster (default: ${default})."`

	ExpectData bool `help:"Exit with an error if the data directory is empty, for example because its disk is not mounted."`

	Cluster       []string `group:"cluster" placeholder:"NAME=HOST:PORT" help:"Peer addresses of all nodes, including this one: the initial members of a new cluster, or the nodes to contact first in an existing one. Omit for a single node."`
	Founder       string   `group:"cluster" placeholder:"NAME" help:"Node in --cluster that bootstraps a new cluster alone, while the others wait to be added. By default, all nodes bootstrap together."`
	Peer          string   `group:"cluster" placeholder:"HOST:PORT" help:"Listen address for traffic between nodes (default: this node's address in --cluster)."`
	PeerCA        string   `group:"cluster" name:"peer-ca" type:"path" placeholder:"FILE" help:"CA certificate for mTLS between nodes (see holdfast cert ca). The file can hold several CAs during a rotation."`
	PeerCert      string   `group:"cluster" type:"path" placeholder:"FILE" help:"This node's mTLS certificate (see holdfast cert node). The certificate, key and CA are reloaded when their files change and on SIGHUP."`
	PeerKey       string   `group:"cluster" type:"path" placeholder:"FILE" help:"Private key for --peer-cert."`
	InsecurePeers bool     `group:"cluster" help:"Disable encryption and authentication between nodes. Requires loopback addresses, unless --insecure is set."`

	TLSCert      string         `name:"tls-cert" type:"path" placeholder:"FILE" help:"Serve the API over HTTPS with this certificate. It is reloaded when the file changes and on SIGHUP."`
	TLSKey       string         `name:"tls-key" type:"path" placeholder:"FILE" help:"Private key for --tls-cert."`
	TrustedProxy []netip.Prefix `placeholder:"CIDR" help:"Networks of load balancers whose X-Forwarded-* headers are trusted for the client address, queue URLs and signatures."`
	CORSOrigin   []string       `name:"cors-origin" placeholder:"ORIGIN" help:"Browser origins allowed to call the API, such as http://localhost:3000, or * for any origin."`
	Insecure     bool           `help:"Allow non-loopback addresses without authentication. A new cluster starts with authentication disabled."`

	rootKeyFlags
	adminFlags
	Identities string `type:"path" placeholder:"FILE" help:"Create or update the accounts, users, keys and policies in this file at every start (see holdfast identities)."`
	Resources  string `type:"path" placeholder:"FILE" help:"Create or update the queues, topics and other resources in this file at every start (see holdfast apply)."`

	MasterKeyFile string `type:"path" placeholder:"FILE" help:"Master keys that encrypt stored secret access keys and, with --encrypt, all data: one base64-encoded 32-byte key per line, newest first, identical on all nodes. Without this flag, secrets are stored unencrypted."`
	Encrypt       bool   `help:"Encrypt the data directory and backups with the keys in --master-key-file. Only a new directory can be encrypted, and it stays encrypted without this flag. Losing the keys loses the data."`

	RequestTimeout time.Duration    `default:"10s" placeholder:"DURATION" help:"Maximum time that a request waits for a leader (default: ${default})."`
	Memory         cmdutil.ByteSize `placeholder:"SIZE" help:"Memory limit for the broker's state, at least 64MiB; sends are throttled above it (default: half of the RAM or container limit)."`
	DiskReserve    cmdutil.ByteSize `default:"1GiB" placeholder:"SIZE" help:"Throttle sends when free disk space falls below this size (default: ${default})."`
	ScrubInterval  time.Duration    `default:"24h" placeholder:"DURATION" help:"How often to verify the log, snapshot and message bodies on disk in the background; 0 disables it (default: ${default})."`
	LogFormat      string           `enum:",text,json" default:"" placeholder:"text|json" help:"Format of the log on stderr (default: text on a terminal, otherwise json)."`
	LogLevel       string           `enum:"debug,info,warn,error" default:"info" placeholder:"LEVEL" help:"Minimum log level: debug, info, warn or error (default: ${default})."`
	MetricsQueues  int              `default:"1000" placeholder:"N" help:"Maximum number of queues with individual metrics; the rest are aggregated (default: ${default})."`

	backupFlags
	auditFlags

	Region         string        `group:"settings" default:"us-east-1" placeholder:"NAME" help:"AWS region used in ARNs and signatures (default: ${default})."`
	Account        string        `group:"settings" default:"000000000000" placeholder:"ID" help:"Account ID for requests that do not identify an account (default: ${default})."`
	PublicURL      string        `group:"settings" name:"public-url" placeholder:"URL" help:"Base URL for queue URLs and for links in SNS messages. By default, queue URLs use the host of each request."`
	QueuePolicies  string        `group:"settings" enum:"open,enforce" default:"open" placeholder:"open|enforce" help:"Whether topics can deliver to a queue that has no policy: open allows it; enforce denies it, as AWS does (default: ${default})."`
	SNSCertURL     string        `group:"settings" name:"sns-cert-url" placeholder:"URL" help:"Base URL for the SigningCertURL of SNS messages (default: the base URL of their other links)."`
	SNSFilterLimit int           `group:"settings" name:"sns-filter-limit" default:"0" placeholder:"N" help:"Maximum number of filter policies per topic, or 0 for no limit (default: ${default}). AWS allows 200."`
	PurgeWait      time.Duration `group:"settings" default:"60s" placeholder:"DURATION" help:"Minimum time between two purges of a queue (default: ${default})."`
	DeleteWait     time.Duration `group:"settings" default:"0s" placeholder:"DURATION" help:"Time before the name of a deleted queue can be reused (default: ${default}). AWS uses 60s."`
	InflightLimit  int           `group:"settings" default:"120000" placeholder:"N" help:"Maximum number of in-flight messages per queue (default: ${default})."`

	SendRetryWindow time.Duration `group:"settings" default:"0s" placeholder:"DURATION" help:"Deduplicate SDK retries of a send within this window, such as 30s. 0s disables it, which matches AWS (default: ${default})."`
	RelayedSources  string        `group:"settings" placeholder:"SOURCE,..." help:"Event sources of AWS services that PutEvents accepts, such as aws.s3, for relaying events from AWS (default: none)."`

	SNSQueueSignatures string `group:"settings" name:"sns-queue-signatures" default:"on" placeholder:"on|off" help:"Whether the envelopes that topics deliver to queues are signed, as in AWS (default: ${default}). off is much faster; use it only if no consumer verifies signatures."`

	deliveryFlags `group:"settings"`

	Ephemeral bool   `group:"test" help:"Run a throwaway node: use a temporary data directory that is deleted on exit, skip fsync, and default to free ports."`
	PortFile  string `group:"test" type:"path" placeholder:"FILE" help:"Write the API port number to this file once the node accepts requests, and delete the file on exit."`

	TestMode            bool             `group:"test" help:"Enable the other --test-* flags. Do not use in production."`
	TestDedupWindow     time.Duration    `group:"test" default:"5m" placeholder:"DURATION" help:"FIFO deduplication interval of a new cluster (default: ${default}, as in AWS)."`
	TestMinute          time.Duration    `group:"test" default:"60s" placeholder:"DURATION" help:"Length of a minute for the metric history and alarms of a new cluster, such as 1s (default: ${default})."`
	TestSnapshotEntries uint64           `group:"test" default:"0" placeholder:"N" help:"Take a snapshot every N log entries."`
	TestRetainLog       cmdutil.ByteSize `group:"test" placeholder:"SIZE" help:"Amount of Raft log to retain for lagging members."`

	file ConfigFile // contents of the --config file

	masterKeys *keyring.Ring // keys read from --master-key-file

	given     []string   // names of the flags that are not left to their defaults
	leftovers *leftovers // removes the ephemeral data directory and the port file on exit
}

// minMemory is the smallest allowed --memory. With less, a node would reach its limit before it had any queue.
const minMemory = 64 << 20

// NodeForm matches a valid node name.
var NodeForm = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// CheckNodeFlags validates --data and --node.
func CheckNodeFlags(data, node string) error {
	switch {
	case data == "":
		return fmt.Errorf("--data is empty: specify a directory")
	case !NodeForm.MatchString(node):
		return fmt.Errorf("--node %q: expected 1 to 64 letters, digits, dots, hyphens or underscores", node)
	}
	return nil
}

// Validate is called by kong when all flags have their values.
func (f *serveFlags) Validate() error {
	if err := CheckNodeFlags(f.Data, f.Node); err != nil {
		return err
	}
	switch {
	case (f.TLSCert == "") != (f.TLSKey == ""):
		return fmt.Errorf("--tls-cert and --tls-key must be set together")
	case f.RequestTimeout <= 0:
		return fmt.Errorf("--request-timeout %v: must be greater than 0", f.RequestTimeout)
	case f.Memory > 0 && f.Memory < minMemory:
		return fmt.Errorf("--memory %s: must be at least %s", f.Memory, cmdutil.ByteSize(minMemory))
	case f.DiskReserve == 0:
		return fmt.Errorf("--disk-reserve 0: must be greater than 0")
	case f.ScrubInterval != 0 && f.ScrubInterval < time.Second:
		return fmt.Errorf("--scrub-interval %v: must be at least 1s, or 0 to disable it", f.ScrubInterval)
	case f.MetricsQueues < 0:
		return fmt.Errorf("--metrics-queues %d: must be at least 0", f.MetricsQueues)
	case f.TestSnapshotEntries > 0 && !f.TestMode:
		return fmt.Errorf("--test-snapshot-entries requires --test-mode")
	case f.TestRetainLog > 0 && !f.TestMode:
		return fmt.Errorf("--test-retain-log requires --test-mode")
	}
	if _, err := f.seed(); err != nil {
		return err
	}
	if err := f.checkCluster(); err != nil {
		return err
	}
	if err := f.readMasterKeys(); err != nil {
		return err
	}
	if err := f.checkAdmin(); err != nil {
		return err
	}
	if err := f.checkAudit(); err != nil {
		return err
	}
	if err := f.checkOrigins(); err != nil {
		return err
	}
	if err := f.checkBackups(); err != nil {
		return err
	}
	if err := f.readRootKey(); err != nil {
		return err
	}
	return f.checkExposure()
}

// seed returns the initial settings of a new cluster, validated by the same rules as `holdfast settings set`.
func (f *serveFlags) seed() (raftfsm.Settings, error) {
	seed := raftfsm.DefaultSettings()
	seed.TestMode, seed.Access = f.TestMode, f.seedAccess()
	seed.Partition = arns.PartitionOfRegion(f.Region)
	if err := seed.SetMinute(f.TestMinute); err != nil {
		return seed, err
	}
	settings := []raftfsm.NamedSetting{
		{Name: "account", Value: f.Account},
		{Name: "region", Value: f.Region},
		{Name: "public-url", Value: f.PublicURL},
		{Name: "queue-policies", Value: f.QueuePolicies},
		{Name: "sns-cert-url", Value: f.SNSCertURL},
		{Name: "sns-queue-signatures", Value: f.SNSQueueSignatures},
		{Name: "sns-filter-limit", Value: strconv.Itoa(f.SNSFilterLimit)},
		{Name: "purge-wait", Value: f.PurgeWait.String()},
		{Name: "delete-wait", Value: f.DeleteWait.String()},
		{Name: "inflight-limit", Value: strconv.Itoa(f.InflightLimit)},
		{Name: "send-retry-window", Value: f.SendRetryWindow.String()},
		{Name: "relayed-sources", Value: f.RelayedSources},
	}
	if f.TestDedupWindow != seed.Rules.DedupWindow {
		settings = append(settings, raftfsm.NamedSetting{Name: "test-dedup-window", Value: f.TestDedupWindow.String()})
	}
	forDelivery, err := f.deliverySettings()
	if err != nil {
		return seed, err
	}
	for _, setting := range append(settings, forDelivery...) {
		if err := seed.Set(setting.Name, setting.Value); err != nil {
			return seed, err
		}
	}
	return seed, delivery.Rules(seed.Delivery).Check()
}

// checkOrigins validates each --cors-origin and normalizes it to the form that browsers send: lower case, without a
// default port or trailing slash.
func (f *serveFlags) checkOrigins() error {
	defaultPorts := map[string]string{"http": ":80", "https": ":443"}
	neverSent := func(r rune) bool { return r == '*' || r > unicode.MaxASCII }
	for i, given := range f.CORSOrigin {
		if given == "*" {
			continue
		}
		origin := strings.ToLower(strings.TrimSuffix(given, "/"))
		u, err := url.Parse(origin)
		if err != nil || u.Host == "" || origin != u.Scheme+"://"+u.Host || strings.ContainsFunc(origin, neverSent) {
			return fmt.Errorf("--cors-origin %q: expected an ASCII origin without a path, such as http://localhost:3000, or * for any origin", given)
		}
		f.CORSOrigin[i] = strings.TrimSuffix(origin, defaultPorts[u.Scheme])
	}
	return nil
}
