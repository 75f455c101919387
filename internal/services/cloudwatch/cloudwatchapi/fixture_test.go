package cloudwatchapi_test

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/fxamacker/cbor/v2"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const account = "111111111111"

var rootKey = sigv4.Credentials{ID: "AKIAROOT", Secret: "secret-of-the-root-key"}

type protocol string

const (
	jsonProtocol  protocol = "JSON"
	cborProtocol  protocol = "CBOR"
	queryProtocol protocol = "Query"
)

var protocols = []protocol{jsonProtocol, cborProtocol, queryProtocol}

// fixture is a client of a node with all services, on a real disk and a real socket. Tests write
// requests and responses as JSON, whatever the protocol.
type fixture struct {
	t        *testing.T
	node     *cluster.Node
	url      string
	key      sigv4.Credentials
	protocol protocol
	do       func(*http.Request) (*http.Response, error)
}

func start(t *testing.T, options ...func(*cluster.Config)) *fixture {
	t.Helper()
	return startWith(t, services.All(), options...)
}

func startWith(t *testing.T, list services.List, options ...func(*cluster.Config)) *fixture {
	t.Helper()
	c := cluster.Config{DataDir: t.TempDir(), Memory: 1 << 40, DiskReserve: 1, RequestTimeout: time.Minute, Seed: raftfsm.DefaultSettings()}
	c.Seed.Account = account
	for _, option := range options {
		option(&c)
	}
	node, err := list.StartNode(t.Context(), c)
	testenv.Must(t, err)
	t.Cleanup(func() { node.Close() })
	return serve(t, node, httpapi.Config{RootKey: rootKey})
}

// serve opens an API port in front of a node.
func serve(t *testing.T, node *cluster.Node, c httpapi.Config) *fixture {
	t.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	api, err := services.All().NewAPI(node, c)
	testenv.Must(t, err)
	t.Cleanup(api.Abort)
	go api.Serve(port)
	return &fixture{t, node, "http://" + port.Addr().String(), rootKey, jsonProtocol, http.DefaultClient.Do}
}

func (f fixture) as(key sigv4.Credentials) *fixture { f.key = key; return &f }
func (f fixture) in(p protocol) *fixture            { f.protocol = p; return &f }

func (f *fixture) eachProtocol(test func(f *fixture)) {
	for _, p := range protocols {
		f.t.Run(string(p), func(t *testing.T) {
			sub := f.in(p)
			sub.t = t
			test(sub)
		})
	}
}

func (f *fixture) apply(commands ...raftfsm.Command) {
	f.t.Helper()
	for _, c := range commands {
		outcome, err := f.node.Do(f.t.Context(), c)
		testenv.Must(f.t, cmp.Or(err, outcome.Err))
	}
}

type response struct {
	status        int
	header        http.Header
	body          []byte
	code, message string // set for an error; code is the Query protocol's error code
	json          string // set on success: compact JSON with sorted keys and RFC 3339 timestamps
}

// expect calls an action that must succeed. Unless want is empty, the response must equal that JSON document.
func (f *fixture) expect(action, input, want string) response {
	f.t.Helper()
	got := f.call(action, input)
	if got.status != http.StatusOK {
		f.t.Fatalf("%s: got %d %s: %s", action, got.status, got.code, got.message)
	}
	if want != "" && got.json != f.formatJSON(f.parseJSON(want)) {
		f.t.Errorf("%s:\n got %s\nwant %s", action, got.json, f.formatJSON(f.parseJSON(want)))
	}
	return got
}

// expectError requires an error whose message matches a regular expression.
func (f *fixture) expectError(action, input, code, message string) response {
	f.t.Helper()
	got := f.call(action, input)
	if got.code != code || !regexp.MustCompile(message).MatchString(got.message) {
		f.t.Errorf("%s %.200s:\n got %d %s: %s\nwant %s: %s", action, input, got.status, got.code, got.message, code, message)
	}
	return got
}

// call encodes and sends a request. header holds alternating names and values.
func (f *fixture) call(action, input string, header ...string) response {
	f.t.Helper()
	return f.send(action, f.encode(action, input), header...)
}

// encode returns the body of a request.
func (f *fixture) encode(action, input string) []byte {
	f.t.Helper()
	document := mapLeaves("", f.parseJSON(input), func(name string, leaf any) any {
		t, err := time.Parse(time.RFC3339, fmt.Sprint(leaf))
		isTime := err == nil && (strings.Contains(name, "Time") || strings.Contains(name, "Date"))
		switch n, isNumber := leaf.(float64); {
		case isNumber && n == math.Trunc(n) && math.Abs(n) < 1e15:
			return int64(n)
		case isTime && f.protocol == jsonProtocol:
			return float64(t.UnixMilli()) / 1000
		case isTime && f.protocol == cborProtocol:
			return cbor.Tag{Number: 1, Content: float64(t.UnixMilli()) / 1000}
		}
		return leaf
	})
	switch f.protocol {
	case cborProtocol:
		body, err := cbor.Marshal(document)
		testenv.Must(f.t, err)
		return body
	case queryProtocol:
		form := url.Values{"Action": {action}, "Version": {"2010-08-01"}}
		flatten(form, "", document)
		return []byte(form.Encode())
	}
	return []byte(f.formatJSON(document))
}

// send sends a body in the fixture's protocol.
func (f *fixture) send(action string, body []byte, header ...string) response {
	f.t.Helper()
	path, usual := "/", []string{"Content-Type", "application/x-www-form-urlencoded"}
	switch f.protocol {
	case jsonProtocol:
		usual = []string{"Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "GraniteServiceVersion20100801." + action}
	case cborProtocol:
		path, usual = "/service/GraniteServiceVersion20100801/operation/"+action, []string{"Content-Type", "application/cbor", "smithy-protocol", "rpc-v2-cbor"}
	}
	got := f.post("monitoring", path, body, append(usual, header...)...)
	document := f.decode(got.body)
	if f.protocol == queryProtocol {
		fault, _ := document["Error"].(map[string]any)
		got.code, _ = fault["Code"].(string)
		got.message, _ = fault["Message"].(string)
		document, _ = document[action+"Result"].(map[string]any)
	} else if got.status != http.StatusOK {
		got.code, _, _ = strings.Cut(got.header.Get("x-amzn-query-error"), ";")
		got.message, _ = cmp.Or(document["message"], document["Message"]).(string)
	}
	if got.json = "{}"; len(document) > 0 {
		got.json = f.formatJSON(mapLeaves("", document, formatTimestamp))
	}
	return got
}

// post sends a raw POST request, signed for service unless the fixture has no key.
func (f *fixture) post(service, path string, body []byte, header ...string) response {
	f.t.Helper()
	r, err := http.NewRequestWithContext(f.t.Context(), http.MethodPost, f.url+path, bytes.NewReader(body))
	testenv.Must(f.t, err)
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	if f.key.ID != "" {
		credentials, hash := aws.Credentials{AccessKeyID: f.key.ID, SecretAccessKey: f.key.Secret}, fmt.Sprintf("%x", sha256.Sum256(body))
		testenv.Must(f.t, v4.NewSigner().SignHTTP(f.t.Context(), credentials, r, hash, service, "us-east-1", time.Now()))
	}
	got, err := f.do(r)
	testenv.Must(f.t, err)
	defer got.Body.Close()
	body, err = io.ReadAll(got.Body)
	testenv.Must(f.t, err)
	return response{status: got.StatusCode, header: got.Header, body: body}
}

func (f *fixture) decode(body []byte) (document map[string]any) {
	f.t.Helper()
	switch {
	case len(body) == 0:
	case f.protocol == jsonProtocol:
		testenv.Must(f.t, json.Unmarshal(body, &document))
	case f.protocol == cborProtocol:
		mode, _ := cbor.DecOptions{DefaultMapType: reflect.TypeOf(document)}.DecMode()
		testenv.Must(f.t, mode.Unmarshal(body, &document))
	default:
		var root element
		testenv.Must(f.t, xml.Unmarshal(body, &root))
		document = root.value().(map[string]any)
	}
	return document
}

func (f *fixture) parseJSON(text string) (document any) {
	f.t.Helper()
	testenv.Must(f.t, json.Unmarshal([]byte(text), &document))
	return document
}

func (f *fixture) formatJSON(document any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	testenv.Must(f.t, encoder.Encode(document))
	return strings.TrimSpace(text.String())
}

// mapLeaves applies replace to every scalar in a document. name is the key of the closest enclosing member.
func mapLeaves(name string, document any, replace func(name string, leaf any) any) any {
	switch d := document.(type) {
	case map[string]any:
		for name, member := range d {
			d[name] = mapLeaves(name, member, replace)
		}
	case []any:
		for i, item := range d {
			d[i] = mapLeaves(name, item, replace)
		}
	default:
		return replace(name, d)
	}
	return document
}

func formatTimestamp(name string, leaf any) any {
	if seconds, ok := leaf.(float64); ok && strings.Contains(name, "Timestamp") {
		leaf = time.UnixMicro(int64(seconds * 1e6))
	}
	if t, ok := leaf.(time.Time); ok {
		return t.Round(time.Millisecond).UTC().Format(time.RFC3339Nano)
	}
	return leaf
}

func flatten(form url.Values, name string, document any) {
	switch d := document.(type) {
	case map[string]any:
		for key, member := range d {
			flatten(form, strings.TrimPrefix(name+"."+key, "."), member)
		}
	case []any:
		if len(d) == 0 {
			form.Set(name, "")
		}
		for i, item := range d {
			flatten(form, fmt.Sprint(name, ".member.", i+1), item)
		}
	default:
		form.Set(name, fmt.Sprint(d))
	}
}

type element struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []element `xml:",any"`
}

// value converts an XML element to a JSON value, guessing its type. An empty element becomes an empty list.
func (e element) value() any {
	if n, err := strconv.ParseFloat(e.Text, 64); err == nil && !math.IsNaN(n) && !math.IsInf(n, 0) {
		return n
	}
	switch e.Text {
	case "true", "false":
		return e.Text == "true"
	case "":
	default:
		return e.Text
	}
	items, members := []any{}, map[string]any{}
	for _, child := range e.Children {
		if name := child.XMLName.Local; name == "member" {
			items = append(items, child.value())
		} else {
			members[name] = child.value()
		}
	}
	if len(members) > 0 {
		return members
	}
	return items
}
