package cloudwatchapi_test

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

func gzipped(body []byte) []byte {
	var buf bytes.Buffer
	w := gzip.NewWriter(&buf)
	w.Write(body)
	w.Close()
	return buf.Bytes()
}

func TestErrorsAreInTheProtocolOfTheRequest(t *testing.T) {
	contentTypes := map[protocol]string{jsonProtocol: "application/x-amz-json-1.0", cborProtocol: "application/cbor", queryProtocol: "text/xml"}
	f := start(t, func(c *cluster.Config) { c.Seed.Access = raftfsm.PoliciesEnforce })
	smallBodies := serve(t, f.node, httpapi.Config{MaxBody: 64})
	f.eachProtocol(func(f *fixture) {
		check := func(got response, status int, code, message string) {
			f.t.Helper()
			if got.status != status || got.code != code || !strings.Contains(got.message, message) {
				f.t.Errorf("got %d %s: %s, want %d %s: %s", got.status, got.code, got.message, status, code, message)
			}
			if h := got.header; h.Get("Content-Type") != contentTypes[f.protocol] || h.Get("x-amzn-RequestId") == "" ||
				(h.Get("smithy-protocol") == "rpc-v2-cbor") != (f.protocol == cborProtocol) {
				f.t.Errorf("%s: wrong headers: %v", code, h)
			}
		}
		const action = "PutDashboard"
		body := f.encode(action, `{"DashboardBody":"`+strings.Repeat("x", 64)+`"}`)
		check(f.send(action, body), 400, "InvalidAction", "does not support the CloudWatch operation PutDashboard")
		check(f.call("NoSuchAction", `{}`), 400, "InvalidAction", "")
		check(f.as(sigv4.Credentials{ID: rootKey.ID, Secret: "wrong"}).send(action, body), 403, "SignatureDoesNotMatch", "")
		check(f.as(sigv4.Credentials{ID: "unknown", Secret: "wrong"}).send(action, body), 403, "InvalidClientTokenId", "")
		check(f.as(sigv4.Credentials{}).send(action, body), 403, "MissingAuthenticationToken", "")
		check(smallBodies.in(f.protocol).send(action, body), 413, "RequestEntityTooLarge", "64 bytes")

		check(f.send(action, gzipped(body), "Content-Encoding", "GZIP"), 400, "InvalidAction", action)
		check(f.send(action, gzipped(body)[:20], "Content-Encoding", "gzip"), 400, "MalformedQueryString", "not valid gzip")
		// The body of an unauthenticated request is not decompressed.
		bomb := gzipped(make([]byte, 1<<20+1))
		check(f.as(sigv4.Credentials{ID: rootKey.ID, Secret: "wrong"}).send(action, bomb, "Content-Encoding", "gzip"), 403, "SignatureDoesNotMatch", "")
		if f.protocol != queryProtocol { // an unsigned Query request does not identify its service
			check(f.as(sigv4.Credentials{}).send(action, bomb, "Content-Encoding", "gzip"), 403, "MissingAuthenticationToken", "")
		}
		check(f.send(action, body, "Content-Encoding", "br"), 415, "UnsupportedMediaType", "gzip")
		check(f.send(action, bomb, "Content-Encoding", "gzip"), 413, "RequestEntityTooLarge", "1048576 bytes")
		check(f.send(action, make([]byte, 1<<20+1)), 413, "RequestEntityTooLarge", "1048576 bytes")
	})
}

func TestOtherServicesRejectGzip(t *testing.T) {
	got := start(t).post("sqs", "/", gzipped([]byte("Action=ListQueues")), "Content-Encoding", "gzip")
	if got.status != http.StatusUnsupportedMediaType {
		t.Errorf("got %d %s, want 415", got.status, got.body)
	}
}

func TestTagActionsStayWithSNSUnlessVersionOrSignatureSaysOtherwise(t *testing.T) {
	f := start(t)
	for _, c := range []struct{ signedFor, version, want string }{
		{"other", "", "sns"},
		{"sns", "", "sns"},
		{"monitoring", "&Version=2010-03-31", "sns"},
		{"sns", "&Version=2010-08-01", "monitoring"},
	} {
		for _, action := range []string{"TagResource", "UntagResource", "ListTagsForResource"} {
			if got := f.post(c.signedFor, "/", []byte("Action="+action+c.version)); !bytes.Contains(got.body, []byte(`xmlns="http://`+c.want+".")) {
				t.Errorf("%s %+v: got %s", action, c, got.body)
			}
		}
	}
}

func TestCBORResponseWithoutOutputHasNoContentType(t *testing.T) {
	f := startWithoutEvaluator(t).in(cborProtocol)
	got := f.call("EnableAlarmActions", `{"AlarmNames":["a"]}`)
	if h := got.header; got.status != http.StatusOK || len(got.body) > 0 || h["Content-Type"] != nil || h.Get("smithy-protocol") != "rpc-v2-cbor" {
		t.Errorf("got %d %v %q", got.status, h, got.body)
	}
}

// The protocol forbids the header, but earlier releases ignore it, so a client may depend on that.
func TestCBORRequestIgnoresTheTargetHeader(t *testing.T) {
	f := startWithoutEvaluator(t).in(cborProtocol)
	got := f.call("DescribeAlarms", `{}`, "X-Amz-Target", "GraniteServiceVersion20100801.ListMetrics")
	if got.status != http.StatusOK || !strings.Contains(string(got.body), "MetricAlarms") {
		t.Errorf("got %d %q", got.status, got.body)
	}
}
