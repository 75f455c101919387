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
	"pure":                  {std: pureStd},
	"sqs":                   {rooms: []string{"internal/pure/semantics", "internal/pure/unicode15", "pure", "internal/pure/usage"}, std: pureStd},
	"sns":                   {rooms: []string{"internal/pure/share", "internal/pure/arns", "internal/pure/jsonscan", "internal/pure/semantics", "internal/pure/sorted", "internal/pure/target", "internal/pure/unicode15", "pure", "internal/pure/usage", "internal/pure/share"}, std: pureStd},
	"iam":                   {rooms: []string{"internal/pure/arns", "internal/pure/semantics", "pure", "internal/pure/usage"}, std: pureStd},
	"policy":                {rooms: []string{"internal/pure/arns", "internal/pure/semantics", "internal/pure/unicode15", "iam", "sqs", "sns"}, std: append([]string{"encoding/json", "net/netip", "reflect"}, pureStd...)},
	"internal/raftfsm/fsm":  {rooms: []string{"iam", "internal/pure/arns", "internal/pure/target", "policy", "pure", "sqs", "sns", "internal/pure/usage"}, std: pureStd},
	"internal/raftfsm/loss": {rooms: []string{"pure", "sqs", "sns"}, std: pureStd},
	"trouble":               {rooms: []string{"internal/pure/arns", "iam", "internal/raftfsm/loss", "internal/pure/semantics", "internal/pure/target", "internal/trouble/targetfacts", "policy", "sqs", "sns"}, std: append([]string{"encoding/json", "unicode/utf16"}, pureStd...)},
	"failpoint":             {},
	"packaging":             {external: []string{"golang.org/x/crypto/x509roots"}},
	"sigv4":                 {},
	"wal":                   {rooms: []string{"failpoint", "internal/lib/encryption"}, external: []string{raftModule, "github.com/tidwall/wal", "go.etcd.io/bbolt", "github.com/cespare/xxhash", "golang.org/x/sys"}},
	"raftfsm":               {rooms: []string{"internal/pure/arns", "internal/raftfsm/fsm", "internal/raftfsm/loss", "internal/lib/redact", "internal/pure/target", "pure", "policy", "iam", "sqs", "sns", "internal/pure/usage"}, external: []string{raftModule, "github.com/cespare/xxhash"}},
	"delivery":              {external: []string{"github.com/icholy/digest"}},
	"cluster": {
		rooms:    []string{"delivery", "failpoint", "internal/lib/atomicfile", "internal/lib/ctxtime", "internal/lib/encryption", "internal/cluster/eventlog", "internal/raftfsm/fsm", "internal/cluster/inspect", "internal/cluster/keyusage", "internal/raftfsm/loss", "internal/cluster/metricrecorder", "internal/cluster/metricstore", "internal/cluster/raftguard", "internal/lib/semaphore", "internal/cluster/signingkey", "internal/cluster/snsworker", "internal/cluster/worker", "raftfsm", "iam", "policy", "pure", "sqs", "sns", "wal", "internal/pure/usage", "internal/lib/redact"},
		external: []string{raftModule, "github.com/hashicorp/go-hclog", "github.com/google/uuid", "github.com/cespare/xxhash", "golang.org/x/sys"},
	},
	"export": {
		rooms:    []string{"raftfsm", "sqs", "sns", "internal/pure/arns", "internal/lib/sdkhttp", "internal/pure/usage"},
		external: []string{"github.com/aws", "github.com/cespare/xxhash", "github.com/google/uuid", "golang.org/x/text"},
	},
	"httpapi": {
		rooms:    []string{"cluster", "delivery", "export", "internal/httpapi/adminapi", "internal/httpapi/adminhttp", "internal/httpapi/awsapi", "internal/httpapi/awsclient", "internal/httpapi/awsscalar", "internal/services/cloudwatch", "internal/services/cloudwatch/cloudwatchadmin", "internal/services/eventbridge/eventsadmin", "internal/services/eventbridge/scheduleradmin", "internal/pure/target", "internal/httpapi/budget", "internal/services/iam/identityapi", "internal/services/lambda/lambdaadmin", "internal/cluster/metricstore", "internal/services/sns/snsapi", "internal/services/sns/snsmetrics", "internal/services/sqs/sqsapi", "internal/services/sqs/sqsmetrics", "internal/raftfsm/loss", "internal/pure/semantics", "sigv4", "iam", "raftfsm", "policy", "pure", "sqs", "sns", "trouble", "internal/pure/arns", "internal/httpapi/servercert", "internal/pure/usage", "internal/lib/redact"},
		external: []string{"github.com/aws", "github.com/valyala", "github.com/prometheus/client_golang", "golang.org/x/sys"},
	},
	"jepsen":       {rooms: []string{"internal/lib/atomicfile", "internal/lib/ctxtime", "internal/lib/orphan"}, external: []string{"github.com/anishathalye/porcupine", "github.com/aws", "github.com/valyala", "golang.org/x/sys"}},
	"work":         {rooms: []string{"internal/lib/ctxtime", "internal/lib/sdkhttp"}, external: []string{"github.com/aws"}},
	"holdfasttest": {rooms: []string{"internal/lib/orphan"}, external: []string{"github.com/aws"}},

	"internal/httpapi/adminapi":  {rooms: []string{"internal/pure/share", "cluster", "iam", "internal/httpapi/adminhttp", "policy", "trouble"}, external: []string{"github.com/prometheus/client_golang"}},
	"internal/httpapi/adminhttp": {rooms: []string{"internal/httpapi/budget"}},
	"internal/pure/arns":         {std: pureStd},
	"internal/httpapi/awsclient": {rooms: []string{"internal/pure/arns", "internal/lib/ctxtime", "policy"}, external: []string{"github.com/aws"}},
	"internal/cluster/raftguard": {external: []string{raftModule}},
	"internal/resources":         {rooms: []string{"httpapi", "internal/pure/arns", "internal/httpapi/awsapi", "internal/httpapi/awsclient", "internal/services/eventbridge/calendar", "internal/services/cloudwatch", "internal/services/cloudwatch/cloudwatchapi", "internal/lib/ctxtime", "internal/services/eventbridge/events", "internal/services/eventbridge/eventsapi", "internal/services/lambda", "internal/services/lambda/lambdaapi", "internal/services/eventbridge/scheduler", "internal/services/eventbridge/schedulerapi", "internal/services/sqs/sqsapi", "internal/pure/target", "policy", "sns", "sqs"}, external: []string{"github.com/aws", "go.yaml.in/yaml"}},
	"internal/pure/semantics":    {rooms: []string{"pure"}, std: pureStd},
	"internal/lib/semaphore":     {},
	"internal/pure/share":        {std: pureStd},
	"internal/pure/usage":        {std: pureStd},
	"internal/pure/sorted":       {std: pureStd},
	"internal/pure/unicode15":    {std: pureStd},

	// The AWS APIs are below the package httpapi, and above its protocol packages.
	"internal/httpapi/awsapi": {
		rooms:    []string{"internal/pure/usage", "cluster", "export", "httpapi/audit", "httpapi/awsjson", "httpapi/awsquery", "httpapi/proxies", "httpapi/verdicts", "httpapi/wire", "iam", "internal/pure/arns", "internal/httpapi/awscbor", "internal/httpapi/awsclient", "internal/httpapi/budget", "internal/cluster/metricstore", "internal/lib/redact", "policy", "raftfsm", "sigv4", "sqs"},
		external: []string{"github.com/valyala"},
	},
	"internal/httpapi/awscbor":                   {rooms: []string{"httpapi/awsjson", "httpapi/wire", "internal/httpapi/awsscalar"}, external: []string{"github.com/fxamacker/cbor"}},
	"internal/httpapi/awsshape":                  {rooms: []string{"httpapi/wire", "httpapi/words", "internal/httpapi/awsapi", "policy"}},
	"internal/httpapi/awsscalar":                 {},
	"internal/services/cloudwatch/cloudwatchapi": {rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/services/cloudwatch/alarmtext", "internal/pure/arns", "internal/httpapi/awsapi", "internal/httpapi/awsscalar", "internal/httpapi/awsshape", "internal/services/cloudwatch", "internal/lib/ctxtime", "internal/pure/metricdata", "internal/services/cloudwatch/metricquery", "internal/cluster/metricstore", "policy", "pure", "raftfsm", "sns"}},
	"internal/services/sqs/sqsapi":               {rooms: []string{"cluster", "httpapi/audit", "httpapi/awsjson", "httpapi/awsquery", "httpapi/draft", "httpapi/wire", "httpapi/words", "internal/pure/arns", "internal/httpapi/awsapi", "internal/httpapi/awsclient", "internal/services/sqs/msgattr", "policy", "pure", "raftfsm", "sns", "sqs"}},
	"internal/services/sns/snsapi": {
		rooms:    []string{"httpapi/audit", "httpapi/draft", "httpapi/wire", "httpapi/words", "internal/pure/arns", "internal/httpapi/awsapi", "internal/services/sqs/sqsapi", "policy", "raftfsm", "sns", "internal/lib/redact"},
		external: []string{"github.com/valyala"},
	},
	"internal/services/iam/identityapi": {rooms: []string{"cluster/keyring", "httpapi/audit", "httpapi/iamapi", "httpapi/wire", "httpapi/words", "iam", "internal/httpapi/awsapi", "policy", "raftfsm"}},

	"internal/services/lambda":              {rooms: []string{"internal/pure/share", "internal/pure/arns", "internal/raftfsm/fsm", "policy", "pure", "sqs", "internal/pure/usage", "sns"}, std: pureStd},
	"internal/services/lambda/lambdaworker": {rooms: []string{"delivery", "httpapi/awsjson", "httpapi/wire", "iam", "internal/pure/arns", "internal/lib/ctxtime", "internal/services/lambda", "internal/cluster/metricrecorder", "internal/cluster/metricstore", "internal/services/sqs/msgattr", "internal/pure/target", "internal/cluster/worker", "policy", "raftfsm", "sns", "sqs"}},
	"internal/testutil/pollertest": {
		rooms: []string{"delivery", "internal/lib/ctxtime", "internal/services/lambda", "internal/services/lambda/lambdaworker", "internal/lib/semaphore", "internal/testutil/testmachine", "internal/cluster/worker", "raftfsm", "sqs"},
	},
	"internal/services/lambda/lambdaapi": {
		rooms:    []string{"delivery", "httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/pure/arns", "internal/httpapi/awsapi", "internal/services/lambda", "policy", "raftfsm", "sns", "sqs"},
		external: []string{"github.com/valyala"},
	},

	"internal/services/cloudwatch/cloudwatchadmin": {
		rooms: []string{
			"cluster", "internal/httpapi/adminapi", "internal/pure/arns", "internal/services/cloudwatch", "internal/raftfsm/fsm", "internal/pure/metricdata", "internal/services/cloudwatch/metricquery", "internal/cluster/metricrecorder",
			"internal/cluster/metricstore", "internal/pure/semantics", "internal/pure/target", "policy", "raftfsm", "sns", "sqs", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/services/eventbridge/eventsadmin": {
		rooms: []string{
			"cluster", "internal/httpapi/adminapi", "internal/httpapi/adminhttp", "internal/pure/arns", "internal/services/eventbridge/eventformat", "internal/services/eventbridge/eventrule", "internal/services/eventbridge/events",
			"internal/raftfsm/loss", "internal/cluster/metricrecorder", "internal/cluster/metricstore", "internal/pure/target", "internal/services/eventbridge/targetadmin", "internal/trouble/targetfacts", "policy", "raftfsm", "sns", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/services/eventbridge/scheduleradmin": {
		rooms: []string{
			"cluster", "internal/httpapi/adminapi", "internal/pure/arns", "internal/raftfsm/loss", "internal/services/eventbridge/scheduler", "internal/pure/target", "internal/services/eventbridge/targetadmin",
			"internal/trouble/targetfacts", "policy", "raftfsm", "sns", "trouble",
		},
		external: []string{"github.com/prometheus/client_golang"},
	},
	"internal/services/eventbridge/targetadmin": {
		rooms: []string{"delivery", "internal/httpapi/adminapi", "internal/pure/arns", "internal/services/eventbridge/events", "internal/raftfsm/fsm", "internal/pure/target", "internal/trouble/targetfacts", "policy", "raftfsm", "sns", "sqs", "trouble"},
	},
	"internal/trouble/targetfacts": {rooms: []string{"internal/pure/target", "sns"}},
	"internal/testutil/admintest":  {rooms: []string{"cluster", "httpapi", "internal/services", "internal/testutil/testbroker", "jepsen/manual/table", "sigv4", "trouble"}},
	"internal/services/lambda/lambdaadmin": {
		rooms:    []string{"cluster", "delivery", "internal/httpapi/adminapi", "internal/services/lambda", "internal/services/lambda/lambdaworker", "internal/pure/semantics", "internal/pure/target", "internal/cluster/worker", "policy", "raftfsm", "sqs", "trouble"},
		external: []string{"github.com/prometheus/client_golang"},
	},

	"internal/services/cloudwatch":                  {rooms: []string{"internal/pure/semantics", "internal/pure/share", "internal/pure/arns", "internal/raftfsm/fsm", "internal/pure/metricdata", "internal/pure/target", "policy", "pure", "sns", "sqs", "internal/pure/usage"}, std: pureStd},
	"internal/services/cloudwatch/alarmtext":        {rooms: []string{"internal/pure/arns", "internal/services/cloudwatch", "internal/pure/metricdata", "pure"}},
	"internal/services/cloudwatch/cloudwatchworker": {rooms: []string{"internal/services/cloudwatch/alarmtext", "internal/services/cloudwatch", "internal/services/cloudwatch/metricquery", "internal/cluster/metricrecorder", "internal/cluster/metricstore", "internal/cluster/worker", "pure", "raftfsm"}},

	"internal/services/eventbridge/scheduler":    {rooms: []string{"internal/pure/semantics", "internal/pure/share", "internal/pure/arns", "internal/raftfsm/fsm", "internal/pure/sorted", "internal/pure/target", "internal/services/eventbridge/timer", "policy", "pure", "sns", "internal/pure/usage"}, std: pureStd},
	"internal/services/eventbridge/calendar":     {},
	"internal/services/eventbridge/schedulerapi": {rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "internal/pure/arns", "internal/httpapi/awsapi", "internal/httpapi/awsshape", "internal/services/eventbridge/calendar", "internal/raftfsm/fsm", "internal/services/eventbridge/scheduler", "internal/pure/target", "internal/services/eventbridge/targetapi", "internal/services/eventbridge/timerworker", "pure", "raftfsm", "sqs"}, external: []string{"github.com/valyala"}},
	"internal/services/eventbridge/timer":        {rooms: []string{"internal/pure/arns", "internal/raftfsm/fsm", "pure", "sns"}, std: pureStd},
	"internal/services/eventbridge/timerworker":  {rooms: []string{"internal/pure/arns", "internal/services/eventbridge/calendar", "internal/lib/ctxtime", "internal/services/eventbridge/eventformat", "internal/pure/target", "internal/services/eventbridge/timer", "internal/cluster/worker", "pure", "raftfsm", "sqs"}, external: []string{"github.com/google/uuid"}},

	"internal/services": {rooms: []string{
		"internal/services/eventbridge/events", "internal/services/eventbridge/eventsadmin", "internal/services/eventbridge/eventsapi", "internal/services/eventbridge/scheduler", "internal/services/eventbridge/scheduleradmin", "internal/services/eventbridge/schedulerapi", "internal/services/eventbridge/timerworker",
		"internal/services/cloudwatch/cloudwatchadmin", "internal/services/cloudwatch", "internal/services/cloudwatch/cloudwatchworker",
		"cluster", "httpapi", "internal/httpapi/adminapi", "internal/httpapi/awsapi", "internal/services/cloudwatch/cloudwatchapi", "internal/raftfsm/fsm", "internal/services/iam/identityapi", "internal/cluster/metricrecorder", "internal/services/sns/snsapi", "internal/services/sns/snsmetrics", "internal/cluster/snsworker",
		"internal/services/lambda", "internal/services/lambda/lambdaadmin", "internal/services/lambda/lambdaapi", "internal/services/lambda/lambdaworker", "internal/services/sqs/sqsapi", "internal/services/sqs/sqsmetrics", "internal/cluster/worker", "raftfsm",
	}},

	"internal/services/eventbridge/events":    {rooms: []string{"internal/pure/arns", "internal/services/eventbridge/eventrule", "internal/raftfsm/fsm", "internal/pure/semantics", "internal/pure/sorted", "internal/pure/target", "internal/services/eventbridge/timer", "policy", "pure", "sns", "internal/pure/usage"}, std: pureStd},
	"internal/services/eventbridge/eventsapi": {external: []string{"github.com/valyala"}, rooms: []string{"httpapi/audit", "httpapi/awsjson", "httpapi/wire", "httpapi/words", "internal/pure/arns", "internal/httpapi/awsapi", "internal/httpapi/awsshape", "internal/services/eventbridge/calendar", "internal/services/eventbridge/eventformat", "internal/services/eventbridge/eventrule", "internal/services/eventbridge/events", "internal/raftfsm/fsm", "internal/pure/jsonscan", "internal/pure/target", "internal/services/eventbridge/targetapi", "policy", "pure", "raftfsm", "sns", "sqs"}},

	"internal/services/eventbridge/eventformat": {rooms: []string{"internal/pure/arns", "internal/pure/jsonscan"}, std: pureStd},
	"internal/services/eventbridge/eventrule":   {rooms: []string{"internal/services/eventbridge/eventformat", "internal/pure/jsonscan", "internal/pure/target", "pure", "sns"}, std: pureStd},
	"internal/pure/jsonscan":                    {std: pureStd},

	"internal/pure/target":                    {rooms: []string{"internal/pure/arns", "pure"}, std: pureStd},
	"internal/services/eventbridge/targetapi": {rooms: []string{"delivery", "internal/pure/arns", "internal/httpapi/awsapi", "internal/services/eventbridge/events", "internal/raftfsm/fsm", "internal/pure/target", "policy", "raftfsm", "sns", "sqs"}},

	"internal/pure/metricdata": {rooms: []string{"pure"}, std: pureStd},

	"internal/services/cloudwatch/metricquery": {rooms: []string{"internal/pure/metricdata", "internal/cluster/metricstore"}},
	"internal/cluster/metricrecorder":          {rooms: []string{"iam", "cluster/line", "internal/lib/ctxtime", "internal/pure/metricdata", "internal/cluster/metricstore", "internal/cluster/worker", "raftfsm", "sqs"}},
	"internal/services/sns/snsmetrics":         {rooms: []string{"internal/cluster/metricrecorder", "internal/cluster/metricstore", "raftfsm", "sns"}},
	"internal/services/sqs/sqsmetrics":         {rooms: []string{"internal/cluster/metricrecorder", "internal/cluster/metricstore", "raftfsm", "sqs"}},
	"internal/cluster/metricstore":             {rooms: []string{"internal/lib/atomicfile", "internal/lib/encryption", "pure"}},

	"internal/cluster/eventlog":     {rooms: []string{"internal/pure/target", "sqs", "sns", "internal/lib/redact"}},
	"internal/cluster/inspect":      {rooms: []string{"raftfsm", "sqs", "sns"}},
	"internal/cluster/keyusage":     {rooms: []string{"internal/lib/ctxtime", "raftfsm", "iam"}},
	"internal/cluster/signingkey":   {rooms: []string{"raftfsm", "sqs", "sns"}},
	"internal/cluster/snsworker":    {rooms: []string{"cluster", "internal/lib/ctxtime", "internal/cluster/eventlog", "internal/pure/target", "internal/cluster/worker", "raftfsm", "sqs", "sns"}}, // of cluster, only courier
	"internal/cluster/worker":       {rooms: []string{"cluster/line", "delivery", "internal/cluster/metricstore", "internal/lib/semaphore", "raftfsm", "sqs"}},
	"internal/services/sqs/msgattr": {rooms: []string{"httpapi/wire", "internal/pure/arns", "sqs"}},

	"internal/testutil/scenarios":      {},
	"internal/testutil/testbroker":     {rooms: []string{"cluster", "httpapi", "iam", "internal/httpapi/awsclient", "internal/cluster/metricrecorder", "internal/cluster/metricstore", "internal/services", "internal/testutil/testmachine", "internal/cluster/worker", "raftfsm", "sqs"}, external: []string{"github.com/aws"}},
	"internal/testutil/testmachine":    {rooms: []string{"cluster/line", "internal/lib/ctxtime", "raftfsm", "sqs", "wal"}, external: []string{raftModule}},
	"internal/testutil/testenv":        {},
	"internal/testutil/testenv/report": {rooms: []string{"internal/testutil/testenv"}},
	"internal/httpapi/servercert":      {},
	"internal/lib/orphan":              {},
	"internal/lib/atomicfile":          {},
	"internal/httpapi/budget":          {},
	"internal/lib/redact":              {rooms: []string{"internal/pure/arns"}},
	"internal/lib/ctxtime":             {},
	"internal/lib/sdkhttp":             {external: []string{"github.com/aws"}},
	"internal/lib/encryption":          {},

	"cmd/holdfast": {rooms: []string{"internal/cli", cliUtil}},
	"internal/cli": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "internal/cli/clustercmd", "internal/cli/datacmd", "internal/cli/eventcmd", "internal/cli/harnesscmd", "internal/cli/iamcmd", "internal/cli/queuecmd", "internal/cli/workcmd"},
		external: []string{kongModule},
	},
	cliUtil:  {external: []string{kongModule}},
	cliAdmin: {rooms: []string{cliUtil, "httpapi", "internal/httpapi/awsclient", "sigv4"}, external: []string{kongModule, "gopkg.in/ini.v1"}},
	cliServe: {
		rooms:    []string{cliUtil, cliAdmin, "cluster", "delivery", "failpoint", "httpapi", "iam", "internal/httpapi/adminhttp", "internal/pure/arns", "internal/httpapi/awsclient", "internal/lib/ctxtime", "internal/resources", "internal/httpapi/servercert", "internal/services", "raftfsm", "sigv4", "internal/lib/redact"},
		external: []string{kongModule, "github.com/mattn/go-isatty", "go.yaml.in/yaml", "golang.org/x/text"},
	},
	"internal/cli/clustercmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "cluster", "httpapi", "internal/lib/atomicfile", "internal/lib/ctxtime", "raftfsm", "sqs", "trouble"},
		external: []string{kongModule, "golang.org/x/sys"},
	},
	"internal/cli/datacmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "cluster", "export", "httpapi", "iam", "internal/lib/encryption", "internal/services", "raftfsm", "sns", "sqs", "wal", "internal/pure/usage"},
		external: []string{kongModule, raftModule},
	},
	"internal/cli/eventcmd":   {rooms: []string{cliUtil, cliAdmin, "internal/services/eventbridge/eventsadmin", "internal/services/eventbridge/scheduleradmin", "internal/pure/target", "internal/services/eventbridge/targetadmin"}},
	"internal/cli/harnesscmd": {rooms: []string{cliUtil, "export", "jepsen", "sigv4"}},
	"internal/cli/iamcmd":     {rooms: []string{cliUtil, cliAdmin, "httpapi"}},
	"internal/cli/workcmd": {
		rooms:    []string{cliUtil, cliAdmin, "export/importer", "internal/lib/sdkhttp", "work"},
		external: []string{"github.com/aws", "github.com/prometheus/client_golang"},
	},
	"internal/cli/queuecmd": {
		rooms:    []string{cliUtil, cliAdmin, cliServe, "internal/cli/datacmd", "httpapi", "internal/pure/arns", "internal/httpapi/awsclient", "internal/lib/ctxtime", "internal/lib/encryption", "internal/services/lambda/lambdaadmin", "internal/resources", "raftfsm", "sns", "sqs", "trouble", "wal"},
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
