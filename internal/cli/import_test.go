package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

const (
	exportHead = `{"type":"export","format":1,"region":"us-east-1","account":"000000000000"}` + "\n"
	exportEnd  = `{"type":"end"}` + "\n"
)

func saveExport(t *testing.T, lines string) string {
	path := filepath.Join(t.TempDir(), "all.jsonl")
	clitest.WriteFile(t, path, lines)
	return path
}

// queueLines returns the export lines for a queue and its messages, which all have the same deduplication ID.
func queueLines(name string, bodies ...string) string {
	attributes := "{}"
	if strings.HasSuffix(name, ".fifo") {
		attributes = `{"FifoQueue":"true"}`
	}
	lines := fmt.Appendf(nil, `{"type":"queue","account":"000000000000","queue":%q,"attributes":%s}`+"\n", name, attributes)
	for _, body := range bodies {
		lines = fmt.Appendf(lines, `{"type":"message","account":"000000000000","queue":%q,"group_id":"g","deduplication_id":"d","body":"%s"}`+"\n", name, body)
	}
	return string(lines)
}

func expectStoredBodies(t *testing.T, s *served, want ...string) {
	t.Helper()
	var got []string
	for _, found := range regexp.MustCompile(`"body":"(.*)"`).FindAllStringSubmatch(exported(t, 0, "--admin", s.Admin), -1) {
		got = append(got, found[1])
	}
	if !slices.Equal(got, want) {
		t.Errorf("got bodies %.20q, want %.20q", got, want)
	}
}

// watchBatches returns the URL of a proxy that calls f with each SendMessageBatch response, numbered from 1.
func watchBatches(t *testing.T, s *served, f func(n int32, response *http.Response)) string {
	api, _ := url.Parse(s.API)
	proxy := httputil.NewSingleHostReverseProxy(api)
	var batches atomic.Int32
	proxy.ModifyResponse = func(response *http.Response) error {
		if response.Request.Header.Get("X-Amz-Target") == "AmazonSQS.SendMessageBatch" {
			f(batches.Add(1), response)
		}
		return nil
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // buffer the body, or the server may close it while the proxy is reading
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestImportGoesOn(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	bodies := strings.Split("abcdefghijklmnopqrstuvwxyz", "")
	first := strings.Replace(queueLines("a", bodies...), "{}", `{"DelaySeconds":"7"}`, 1)
	file := saveExport(t, exportHead+first+queueLines("b.fifo", bodies...)+exportEnd)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	proxy := watchBatches(t, s, func(n int32, response *http.Response) {
		switch n {
		case 2:
			interrupt()
		case 5: // the FIFO queue has stored this batch, but the importer sees an error
			response.StatusCode = http.StatusForbidden
		}
	})
	var said strings.Builder
	Run(ctx, []string{"import", file, "--endpoint", proxy}, nil, &said, &said)
	testenv.Contains(t, said.String(), "sent so far: 20. Run the same command again")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", proxy), "line 40: ", "sent so far: 36.")
	testenv.Contains(t, command(t, 0, "import", file, "--endpoint", s.API), "imported queues: 2, messages: 16,")
	testenv.Contains(t, command(t, 0, "import", file, "--endpoint", s.API), "imported queues: 2, messages: 0,", ".progress: 52")
	expectStoredBodies(t, s, slices.Repeat(bodies, 2)...)
	testenv.Contains(t, getAttributes(t, s, "a")["DelaySeconds"], "7")

	other := serve(t, t.TempDir(), "--region", "eu-west-1")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", other.API), "line 2: ", "another broker", "--progress-file")
	createQueue(t, other, "a", nil)
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", other.API), "line 2: ", "another broker")

	command(t, 0, "import", file, "--endpoint", s.API, "--progress-file", file+".again")
	expectStoredBodies(t, s, slices.Repeat(bodies, 4)...)
}

func TestImportChecksBeforeItSends(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	lines := exportHead + queueLines("q", "one", "two")
	cut := lines[:len(lines)-5]
	for want, text := range map[string]string{
		"line 4: the export is truncated":                           cut,
		"line 5: queue 000000000000/q is already defined on line 2": lines + queueLines("q") + exportEnd,
		"line 3: queue 000000000000/q has no line":                  strings.Replace(lines, `"q"`, `"renamed"`, 1) + exportEnd,
	} {
		testenv.Contains(t, command(t, cmdutil.ExitNo, "import", saveExport(t, text), "--endpoint", s.API), want, "Nothing was sent")
	}
	testenv.Contains(t, command(t, cmdutil.ExitUsage, "import", "-", "--endpoint", s.API), "save it to a file first")
	testenv.Contains(t, exported(t, 0, "--admin", s.Admin), `"queues":0`)
	command(t, 0, "import", saveExport(t, cut), "--partial", "--endpoint", s.API)
	expectStoredBodies(t, s, "one")
}

func TestImportTellsWhatIsRefused(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	createQueue(t, s, "a", map[string]string{"MaximumMessageSize": "1024"})
	closed := createQueue(t, s, "closed", map[string]string{"RedriveAllowPolicy": `{"redrivePermission":"denyAll"}`})
	forbidden := fmt.Sprintf(`{"RedrivePolicy":%q}`, `{"deadLetterTargetArn":"`+testQueueARN("closed")+`","maxReceiveCount":1}`)
	largest := strings.Repeat("x", 1<<20)
	file := saveExport(t, exportHead+
		strings.Replace(queueLines("a", "one", largest[:2000], `\u0000`, "two"), "{}", `{"MaximumMessageSize":"4096"}`, 1)+
		strings.Replace(queueLines("b", strings.Repeat(largest, 7)[1<<19:], largest, "three"), "{}", forbidden, 1)+
		strings.Replace(queueLines("c.fifo", "bad group", "four"), `"g"`, `"g g"`, 1)+exportEnd)
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", s.API), "000000000000/a already exists",
		"rejected: line 4: ", "rejected: line 5: ", "rejected: line 7: RedrivePolicy", "rejected: line 8: ", "rejected: line 12: ", "rejected by the broker: 5")
	setQueueAttribute(t, s, closed, "RedriveAllowPolicy", "")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", s.API), "in an earlier run", "rejected by the broker: 4")
	expectStoredBodies(t, s, "one", "two", largest, "three", "four")
	testenv.Contains(t, getAttributes(t, s, "a")["MaximumMessageSize"], "1024")
	testenv.Contains(t, getAttributes(t, s, "b")["RedrivePolicy"], "closed")
}

func TestImportSignsAsTheEnvironmentSays(t *testing.T) {
	s := serve(t, t.TempDir())
	lines := exportHead + queueLines("own", "one") + strings.ReplaceAll(queueLines("guest", "two"), "000000000000", "111111111111") + exportEnd
	var signed lockedBuffer
	proxy := watchBatches(t, s, func(_ int32, response *http.Response) { response.Request.Header.Write(&signed) })
	t.Setenv("AWS_REGION", "eu-north-1")
	clitest.SetAWSKey(t, "222222222222")
	command(t, 0, "import", saveExport(t, lines), "--endpoint", proxy)
	testenv.Contains(t, signed.String(), "Credential=222222222222/", "/eu-north-1/sqs/", "X-Amz-Security-Token: 222222222222")
	clitest.SetAWSKey(t, "333333333333")
	command(t, 0, "import", saveExport(t, lines), "--endpoint", s.API, "--only-account", "111111111111")
	testenv.Contains(t, exported(t, 0, "--admin", s.Admin), `"queues":3,"messages":3`,
		`"111111111111","queue":"guest"`, `"222222222222","queue":"own"`, `"333333333333","queue":"guest"`)
}

func TestImportOfAnAccountWithoutAKey(t *testing.T) {
	s := serveAsRoot(t)
	file := saveExport(t, exportHead+strings.ReplaceAll(queueLines("a", "1"), "000000000000", "111111111111")+exportEnd)
	testenv.Contains(t, command(t, cmdutil.ExitNo, "import", file, "--endpoint", s.API), "InvalidClientTokenId", "--only-account")
	command(t, 0, "import", file, "--endpoint", s.API, "--only-account", "111111111111")
}
