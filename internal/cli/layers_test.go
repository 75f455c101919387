package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "holdfast.internal"

// room says what a top-level folder may import. The picture of it is in
// docs/architecture.md.
type room struct {
	rooms    []string // of this module, or single packages of them
	external []string // prefixes of modules beside the standard library
	std      []string // if not nil, the only packages of the standard library
}

// pureStd is what a pure state machine may use of the standard library.
var pureStd = []string{
	"bytes", "cmp", "container/heap", "crypto/md5", "crypto/sha256", "encoding/base64", "encoding/binary", "encoding/hex",
	"errors", "fmt", "iter", "maps", "math", "math/bits", "slices", "sort", "strconv", "strings", "time", "unicode",
	"unicode/utf8",
}

const (
	raftModule = "github.com/hashicorp/raft"
	kongModule = "github.com/alecthomas/kong"

	cliUtil  = "internal/cli/cmdutil"
	cliAdmin = "internal/cli/adminclient"
	cliServe = "internal/cli/servecmd"
)

var layers = map[string]room{
	"pure":          {std: pureStd},
	"sqs":           {rooms: []string{"internal/semantics", "internal/unicode15", "pure", "internal/usage"}, std: pureStd},
	"sns":           {rooms: []string{"internal/share", "internal/arns", "internal/jsonscan", "internal/semantics", "internal/sorted", "internal/target", "internal/unicode15", "pure", "internal/usage", "internal/share"}, std: pureStd},
	"iam":           {rooms: []string{"internal/arns", "internal/semantics", "pure", "internal/usage"}, std: pureStd},
	"policy":        {rooms: []string{"internal/arns", "internal/semantics", "internal/unicode15", "iam", "sqs", "sns"}, std: append([]string{"encoding/json", "net/netip", "reflect"}, pureStd...)},
	"internal/fsm":  {rooms: []string{"iam", "internal/arns", "internal/target", "policy", "pure", "sqs", "sns", "internal/usage"}, std: pureStd},
	"internal/loss": {rooms: []string{"pure", "sqs", "sns"}, std: pureStd},
	"trouble":       {rooms: []string{"internal/arns", "iam", "internal/loss", "internal/semantics", "internal/target", "internal/targetfacts", "policy", "sqs", "sns"}, std: append([]string{"encoding/json", "unicode/utf16"}, pureStd...)},
	"failpoint":     {},
	"packaging":     {external: []string{"golang.org/x/crypto/x509roots"}},
	"sigv4":         {},
	"wal":           {rooms: []string{"failpoint", "internal/encryption"}, external: []string{raftModule, "github.com/tidwall/wal", "go.etcd.io/bbolt", "github.com/cespare/xxhash", "golang.org/x/sys"}},
	"raftfsm":       {rooms: []string{"internal/arns", "internal/fsm", "internal/loss", "internal/redact", "internal/target", "pure", "policy", "iam", "sqs", "sns", "internal/usage"}, external: []string{raftModule, "github.com/cespare/xxhash"}},
	"delivery":      {external: []string{"github.com/icholy/digest"}},
	"cluster": {
		rooms:    []string{"delivery", "failpoint", "internal/atomicfile", "internal/ctxtime", "internal/encryption", "internal/eventlog", "internal/fsm", "internal/inspect", "internal/keyusage", "internal/loss", "internal/metricrecorder", "internal/metricstore", "internal/raftguard", "internal/semaphore", "internal/signingkey", "internal/snsworker", "internal/worker", "raftfsm", "iam", "policy", "pure", "sqs", "sns", "wal", "internal/usage", "internal/redact"},
		external: []string{raftModule, "github.com/hashicorp/go-hclog", "github.com/google/uuid", "github.com/cespare/xxhash", "golang.org/x/sys"},
	},
	"export": {
		rooms:    []string{"raftfsm", "sqs", "sns", "internal/arns", "internal/sdkhttp", "internal/usage"},
		external: []string{"github.com/aws", "github.com/cespare/xxhash", "github.com/google/uuid", "golang.org/x/text"},
	},
	"httpapi": {
		rooms:    []string{"cluster", "delivery", "export", "internal/adminapi", "internal/adminhttp", "internal/awsapi", "internal/awsclient", "internal/awsscalar", "internal/cloudwatch", "internal/cloudwatchadmin", "internal/eventsadmin", "internal/scheduleradmin", "internal/target", "internal/budget", "internal/identityapi", "internal/lambdaadmin", "internal/metricstore", "internal/snsapi", "internal/snsmetrics", "internal/sqsapi", "internal/sqsmetrics", "internal/loss", "internal/semantics", "sigv4", "iam", "raftfsm", "policy", "pure", "sqs", "sns", "trouble", "internal/arns", "internal/servercert", "internal/usage", "internal/redact"},
		external: []string{"github.com/aws", "github.com/valyala", "github.com/prometheus/client_golang", "golang.org/x/sys"},
	},
	"jepsen":       {rooms: []string{"internal/atomicfile", "internal/ctxtime", "internal/orphan"}, external: []string{"github.com/anishathalye/porcupine", "github.com/aws", "github.com/valyala", "golang.org/x/sys"}},
	"work":         {rooms: []string{"internal/ctxtime", "internal/sdkhttp"}, external: []string{"github.com/aws"}},
	"holdfasttest": {rooms: []string{"internal/orphan"}, external: []string{"github.com/aws"}},

	"internal/adminapi":  {rooms: []string{"internal/share", "cluster", "iam", "internal/adminhttp", "policy", "trouble"}, external: []string{"github.com/prometheus/client_golang"}},
	"internal/adminhttp": {rooms: []string{"internal/budget"}},
	"internal/arns":      {std: pureStd},
	"internal/awsclient": {rooms: []string{"internal/arns", "internal/ctxtime", "policy"}, external: []string{"github.com/aws"}},
	"internal/raftguard": {external: []string{raftModule}},
	"internal/resources": {rooms: []string{"httpapi", "internal/arns", "internal/awsapi", "internal/awsclient", "internal/calendar", "internal/cloudwatch", "internal/cloudwatchapi", "internal/ctxtime", "internal/events", "internal/eventsapi", "internal/lambda", "internal/lambdaapi", "internal/scheduler", "internal/schedulerapi", "internal/sqsapi", "internal/target", "policy", "sns", "sqs"}, external: []string{"github.com/aws", "go.yaml.in/yaml"}},
	"internal/semantics": {rooms: []string{"pure"}, std: pureStd},
	"internal/semaphore": {},
	"internal/share":     {std: pureStd},
	"internal/usage":     {std: pureStd},
	"internal/sorted":    {std: pureStd},
	"internal/unicode15": {std: pureStd},

	// The AWS APIs are below the package httpapi, and above its protocol packages.
	"internal/awsapi": {
		rooms:    []string{"internal/usage", "cluster", "export", "httpapi/audit", "httpapi/awsjson", "httpapi/awsquery", "httpapi/proxies", "httpapi/verdicts", "httpapi/wire", "iam", "internal/arns", "internal/awscbor", "internal/awsclient", "internal/budget", "internal/metricstore", "internal/redact", "policy", "raftfsm", "sigv4", "sqs"},
		external: []string{"github.com/valyala"},
	},
	"internal/awscbor":       {rooms: []string{"httpapi/awsjson", "httpapi/wire", "internal/awsscalar"}, external: []string{"github.com/fxamacker/cbor"}},
	"internal/awsshape":      {rooms: []string{"httpapi/wire", "httpapi/words", "internal/awsapi", "policy"}},
	"internal/awsscalar":     {},
	"internal/cloudwatchapi": {rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/alarmtext", "internal/arns", "internal/awsapi", "internal/awsscalar", "internal/awsshape", "internal/cloudwatch", "internal/ctxtime", "internal/metricdata", "internal/metricquery", "internal/metricstore", "policy", "pure", "raftfsm", "sns"}},
	"internal/sqsapi":        {rooms: []string{"cluster", "httpapi/audit", "httpapi/awsjson", "httpapi/awsquery", "httpapi/draft", "httpapi/wire", "httpapi/words", "internal/arns", "internal/awsapi", "internal/awsclient", "internal/msgattr", "policy", "pure", "raftfsm", "sns", "sqs"}},
	"internal/snsapi": {
		rooms:    []string{"httpapi/audit", "httpapi/draft", "httpapi/wire", "httpapi/words", "internal/arns", "internal/awsapi", "internal/sqsapi", "policy", "raftfsm", "sns", "internal/redact"},
		external: []string{"github.com/valyala"},
	},
	"internal/identityapi": {rooms: []string{"cluster/keyring", "httpapi/audit", "httpapi/iamapi", "httpapi/wire", "httpapi/words", "iam", "internal/awsapi", "policy", "raftfsm"}},

	"internal/lambda":       {rooms: []string{"internal/share", "internal/arns", "internal/fsm", "policy", "pure", "sqs", "internal/usage", "sns"}, std: pureStd},
	"internal/lambdaworker": {rooms: []string{"delivery", "httpapi/awsjson", "httpapi/wire", "iam", "internal/arns", "internal/ctxtime", "internal/lambda", "internal/metricrecorder", "internal/metricstore", "internal/msgattr", "internal/target", "internal/worker", "policy", "raftfsm", "sns", "sqs"}},
	"internal/lambdaworker/pollertest": {
		rooms: []string{"delivery", "internal/ctxtime", "internal/lambda", "internal/lambdaworker", "internal/semaphore", "internal/testmachine", "internal/worker", "raftfsm", "sqs"},
	},
	"internal/lambdaapi": {
		rooms:    []string{"delivery", "httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/arns", "internal/awsapi", "internal/lambda", "policy", "raftfsm", "sns", "sqs"},
		external: []string{"github.com/valyala"},
	},

	"internal/cloudwatchadmin": {
		rooms: []string{
			"cluster", "internal/adminapi", "internal/arns", "internal/cloudwatch", "internal/fsm", "internal/metricdata", "internal/metricquery", "internal/metricrecorder",
			"internal/metricstore", "internal/semantics", "internal/target", "policy", "raftfsm", "sns", "sqs", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/eventsadmin": {
		rooms: []string{
			"cluster", "internal/adminapi", "internal/adminhttp", "internal/arns", "internal/eventformat", "internal/eventrule", "internal/events",
			"internal/loss", "internal/metricrecorder", "internal/metricstore", "internal/target", "internal/targetadmin", "internal/targetfacts", "policy", "raftfsm", "sns", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/scheduleradmin": {
		rooms: []string{
			"cluster", "internal/adminapi", "internal/arns", "internal/loss", "internal/scheduler", "internal/target", "internal/targetadmin",
			"internal/targetfacts", "policy", "raftfsm", "sns", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/targetadmin": {
		rooms: []string{"delivery", "internal/adminapi", "internal/arns", "internal/events", "internal/fsm", "internal/target", "internal/targetfacts", "policy", "raftfsm", "sns", "sqs", "trouble"},
	},
	"internal/targetfacts": {rooms: []string{"internal/target", "sns"}},
	"internal/admintest":   {rooms: []string{"cluster", "httpapi", "internal/services", "internal/testbroker", "jepsen/manual/table", "sigv4", "trouble"}},
	"internal/lambdaadmin": {
		rooms:    []string{"cluster", "delivery", "internal/adminapi", "internal/lambda", "internal/lambdaworker", "internal/semantics", "internal/target", "internal/worker", "policy", "raftfsm", "sqs", "trouble"},
		external: []string{"github.com/prometheus/client_golang"},
	},

	"internal/cloudwatch":       {rooms: []string{"internal/semantics", "internal/share", "internal/arns", "internal/fsm", "internal/metricdata", "internal/target", "policy", "pure", "sns", "sqs", "internal/usage"}, std: pureStd},
	"internal/alarmtext":        {rooms: []string{"internal/arns", "internal/cloudwatch", "internal/metricdata", "pure"}},
	"internal/cloudwatchworker": {rooms: []string{"internal/alarmtext", "internal/cloudwatch", "internal/metricquery", "internal/metricrecorder", "internal/metricstore", "internal/worker", "pure", "raftfsm"}},

	"internal/scheduler":    {rooms: []string{"internal/semantics", "internal/share", "internal/arns", "internal/fsm", "internal/sorted", "internal/target", "internal/timer", "policy", "pure", "sns", "internal/usage"}, std: pureStd},
	"internal/calendar":     {},
	"internal/schedulerapi": {rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "internal/arns", "internal/awsapi", "internal/awsshape", "internal/calendar", "internal/fsm", "internal/scheduler", "internal/target", "internal/targetapi", "internal/timerworker", "pure", "raftfsm", "sqs"}, external: []string{"github.com/valyala"}},
	"internal/timer":        {rooms: []string{"internal/arns", "internal/fsm", "pure", "sns"}, std: pureStd},
	"internal/timerworker":  {rooms: []string{"internal/arns", "internal/calendar", "internal/ctxtime", "internal/eventformat", "internal/target", "internal/timer", "internal/worker", "pure", "raftfsm", "sqs"}, external: []string{"github.com/google/uuid"}},

	"internal/services": {rooms: []string{
		"internal/events", "internal/eventsadmin", "internal/eventsapi", "internal/scheduler", "internal/scheduleradmin", "internal/schedulerapi", "internal/timerworker",
		"internal/cloudwatchadmin", "internal/cloudwatch", "internal/cloudwatchworker",
		"cluster", "httpapi", "internal/adminapi", "internal/awsapi", "internal/cloudwatchapi", "internal/fsm", "internal/identityapi", "internal/metricrecorder", "internal/snsapi", "internal/snsmetrics", "internal/snsworker",
		"internal/lambda", "internal/lambdaadmin", "internal/lambdaapi", "internal/lambdaworker", "internal/sqsapi", "internal/sqsmetrics", "internal/worker", "raftfsm",
	}},

	"internal/events":    {rooms: []string{"internal/arns", "internal/eventrule", "internal/fsm", "internal/semantics", "internal/sorted", "internal/target", "internal/timer", "policy", "pure", "sns", "internal/usage"}, std: pureStd},
	"internal/eventsapi": {external: []string{"github.com/valyala"}, rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/arns", "internal/awsapi", "internal/awsshape", "internal/calendar", "internal/eventformat", "internal/eventrule", "internal/events", "internal/fsm", "internal/jsonscan", "internal/target", "internal/targetapi", "policy", "pure", "raftfsm", "sns", "sqs"}},

	"internal/eventformat": {rooms: []string{"internal/arns", "internal/jsonscan"}, std: pureStd},
	"internal/eventrule":   {rooms: []string{"internal/eventformat", "internal/jsonscan", "internal/target", "pure", "sns"}, std: pureStd},
	"internal/jsonscan":    {std: pureStd},

	"internal/target":    {rooms: []string{"internal/arns", "pure"}, std: pureStd},
	"internal/targetapi": {rooms: []string{"delivery", "internal/arns", "internal/awsapi", "internal/events", "internal/fsm", "internal/target", "policy", "raftfsm", "sns", "sqs"}},

	"internal/metricdata": {rooms: []string{"pure"}, std: pureStd},

	"internal/metricquery":    {rooms: []string{"internal/metricdata", "internal/metricstore"}},
	"internal/metricrecorder": {rooms: []string{"iam", "cluster/line", "internal/ctxtime", "internal/metricdata", "internal/metricstore", "internal/worker", "raftfsm", "sqs"}},
	"internal/snsmetrics":     {rooms: []string{"internal/metricrecorder", "internal/metricstore", "raftfsm", "sns"}},
	"internal/sqsmetrics":     {rooms: []string{"internal/metricrecorder", "internal/metricstore", "raftfsm", "sqs"}},
	"internal/metricstore":    {rooms: []string{"internal/atomicfile", "internal/encryption", "pure"}},

	"internal/eventlog":   {rooms: []string{"internal/target", "sqs", "sns", "internal/redact"}},
	"internal/inspect":    {rooms: []string{"raftfsm", "sqs", "sns"}},
	"internal/keyusage":   {rooms: []string{"internal/ctxtime", "raftfsm", "iam"}},
	"internal/signingkey": {rooms: []string{"raftfsm", "sqs", "sns"}},
	"internal/snsworker":  {rooms: []string{"cluster", "internal/ctxtime", "internal/eventlog", "internal/target", "internal/worker", "raftfsm", "sqs", "sns"}}, // of cluster, only courier
	"internal/worker":     {rooms: []string{"cluster/line", "delivery", "internal/metricstore", "internal/semaphore", "raftfsm", "sqs"}},
	"internal/msgattr":    {rooms: []string{"httpapi/wire", "internal/arns", "sqs"}},

	"internal/scenarios":      {},
	"internal/testbroker":     {rooms: []string{"cluster", "httpapi", "iam", "internal/awsclient", "internal/metricrecorder", "internal/metricstore", "internal/services", "internal/testmachine", "internal/worker", "raftfsm", "sqs"}, external: []string{"github.com/aws"}},
	"internal/testmachine":    {rooms: []string{"cluster/line", "internal/ctxtime", "raftfsm", "sqs", "wal"}, external: []string{raftModule}},
	"internal/testenv":        {},
	"internal/testenv/report": {rooms: []string{"internal/testenv"}},
	"internal/servercert":     {},
	"internal/orphan":         {},
	"internal/atomicfile":     {},
	"internal/budget":         {},
	"internal/redact":         {rooms: []string{"internal/arns"}},
	"internal/ctxtime":        {},
	"internal/sdkhttp":        {external: []string{"github.com/aws"}},
	"internal/encryption":     {},

	"cmd/holdfast": {rooms: []string{"internal/cli", cliUtil}},
	"internal/cli": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "internal/cli/clustercmd", "internal/cli/datacmd", "internal/cli/eventcmd", "internal/cli/harnesscmd", "internal/cli/iamcmd", "internal/cli/queuecmd", "internal/cli/workcmd"},
		external: []string{kongModule},
	},
	cliUtil:  {external: []string{kongModule}},
	cliAdmin: {rooms: []string{cliUtil, "httpapi", "internal/awsclient", "sigv4"}, external: []string{kongModule, "gopkg.in/ini.v1"}},
	cliServe: {
		rooms:    []string{cliUtil, cliAdmin, "cluster", "delivery", "failpoint", "httpapi", "iam", "internal/adminhttp", "internal/arns", "internal/awsclient", "internal/ctxtime", "internal/resources", "internal/servercert", "internal/services", "raftfsm", "sigv4", "internal/redact"},
		external: []string{kongModule, "github.com/mattn/go-isatty", "go.yaml.in/yaml", "golang.org/x/text"},
	},
	"internal/cli/clustercmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "cluster", "httpapi", "internal/atomicfile", "internal/ctxtime", "raftfsm", "sqs", "trouble"},
		external: []string{kongModule, "golang.org/x/sys"},
	},
	"internal/cli/datacmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "cluster", "export", "httpapi", "iam", "internal/encryption", "internal/services", "raftfsm", "sns", "sqs", "wal", "internal/usage"},
		external: []string{kongModule, raftModule},
	},
	"internal/cli/eventcmd":   {rooms: []string{cliUtil, cliAdmin, "internal/eventsadmin", "internal/scheduleradmin", "internal/target", "internal/targetadmin"}},
	"internal/cli/harnesscmd": {rooms: []string{cliUtil, "export", "jepsen", "sigv4"}},
	"internal/cli/iamcmd":     {rooms: []string{cliUtil, cliAdmin, "httpapi"}},
	"internal/cli/workcmd": {
		rooms:    []string{cliUtil, cliAdmin, "export/importer", "internal/sdkhttp", "work"},
		external: []string{"github.com/aws", "github.com/prometheus/client_golang"},
	},
	"internal/cli/queuecmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "internal/cli/datacmd", "httpapi", "internal/arns", "internal/awsclient", "internal/ctxtime", "internal/encryption", "internal/lambdaadmin", "internal/resources", "raftfsm", "sns", "sqs", "trouble", "wal"},
		external: []string{kongModule, raftModule, "github.com/aws"},
	},
}

func TestLayers(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, module+"/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	seen := map[string]bool{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		importer := roomOf(fields[0])
		rules, known := layers[importer]
		if !known {
			t.Errorf("%s: not in the list of layers", fields[0])
		}
		seen[importer] = true
		for _, imported := range fields[1:] {
			if !rules.allow(importer, imported) {
				t.Errorf("%s must not import %s", fields[0], imported)
			}
		}
	}
	for name := range layers {
		if !seen[name] {
			t.Errorf("room %s: got no package, want one with at least a doc.go", name)
		}
	}
}

func (r room) allow(importer, imported string) bool {
	if imported == module || strings.HasPrefix(imported, module+"/") {
		return roomOf(imported) == importer || slices.Contains(r.rooms, roomOf(imported)) || slices.Contains(r.rooms, strings.TrimPrefix(imported, module+"/"))
	}
	if first, _, _ := strings.Cut(imported, "/"); !strings.Contains(first, ".") {
		return r.std == nil || slices.Contains(r.std, imported)
	}
	return slices.ContainsFunc(r.external, func(prefix string) bool {
		return imported == prefix || strings.HasPrefix(imported, prefix+"/") || strings.HasPrefix(imported, prefix+"-")
	})
}

// roomOf is the top-level folder of a package; a folder's own subpackages are
// its own affair.
func roomOf(importPath string) string {
	name := strings.TrimPrefix(importPath, module+"/")
	if strings.HasPrefix(name, "cmd/") || strings.HasPrefix(name, "internal/") {
		return name
	}
	top, _, _ := strings.Cut(name, "/")
	return top
}
