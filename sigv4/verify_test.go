package sigv4

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

const exampleSecret = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"

var newYear = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// readRequest parses a request in the format of the AWS test suite, which is laxer than an HTTP server accepts.
func readRequest(text string) *Request {
	head, body, _ := strings.Cut(text, "\n\n")
	lines := strings.Split(strings.ReplaceAll(head, "\n ", " "), "\n")
	method, target, _ := strings.Cut(strings.TrimSuffix(lines[0], " HTTP/1.1"), " ")
	path, query, _ := strings.Cut(target, "?")
	header := http.Header{}
	for _, line := range lines[1:] {
		name, value, _ := strings.Cut(line, ":")
		header.Add(name, value)
	}
	return &Request{
		Method: []byte(method), Host: []byte(header.Get("Host")), Path: []byte(path), Query: []byte(query),
		Header: httpHeader(header), Body: []byte(body),
	}
}

func verify(r *Request, secret string, want Expected) error {
	var s Signature
	if err := s.Parse(r); err != nil {
		return err
	}
	if !s.Present() {
		return errors.New("not signed")
	}
	return s.Verify(r, NewKey(secret), want)
}

type vector struct{ service, text string }

func (v vector) verify(after time.Duration) error {
	return verify(readRequest(v.text), exampleSecret, Expected{"us-east-1", v.service, newYear.Add(after)})
}

func inHeader(service, head, body, names, signature string) vector {
	return vector{service, fmt.Sprintf("%s\nHost:holdfast.test:4566\nX-Amz-Date:20260101T000000Z\nAuthorization:AWS4-HMAC-SHA256 "+
		"Credential=AKIDEXAMPLE/20260101/us-east-1/%s/aws4_request, SignedHeaders=%s, Signature=%s\n\n%s", head, service, names, signature, body)}
}

func inURL(service, target, signature string) vector {
	return vector{service, "GET " + target + "&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=AKIDEXAMPLE%2F20260101%2Fus-east-1%2F" + service +
		"%2Faws4_request&X-Amz-Date=20260101T000000Z&X-Amz-SignedHeaders=host&X-Amz-Signature=" + signature + "\nHost:holdfast.test:4566"}
}

const (
	listQueues = "POST /\nContent-Type:application/x-amz-json-1.0\nX-Amz-Target:AmazonSQS.ListQueues\n"
	listTopics = "Action=ListTopics&Version=2010-03-31"
	form       = "\nContent-Type:application/x-www-form-urlencoded; charset=utf-8"
)

// vectors are requests signed by botocore, keyed by conformance case number.
var vectors = map[int]vector{
	1: inHeader("sqs", listQueues+"x-amzn-query-mode:true", "{}", "content-type;host;x-amz-date;x-amz-target;x-amzn-query-mode",
		"552569876fdbdde3d55eb0ef9399e1e05dcc789e05de105c9779cbf55679a5fb"),
	2: inHeader("sqs", listQueues+"X-Amz-Security-Token:TOKEN/EXAMPLE==", "{}", "content-type;host;x-amz-date;x-amz-security-token;x-amz-target",
		"ae02dfb972b74834047358b16295ae6e32fac2589abef3fd8a65e83ee2b45554"),
	3: inHeader("sqs", "POST /123456789012/q.fifo"+form, "Action=GetQueueAttributes&Version=2012-11-05&AttributeName.1=All", "content-type;host;x-amz-date",
		"3f0d5fdf2e1eafb7159ff0b7ec35b4551b2d55087bbfff8014995d0d2380a9f7"),
	4: inHeader("sns", "POST /"+form, listTopics, "content-type;host;x-amz-date",
		"584e48d2328792b54fe8e1009bfbf19a025269494955aa290797a122adc27180"),
	5: inHeader("sqs", "GET /?Action=ListQueues&b=2&b=1&flag&a=&A=x%20y", "", "host;x-amz-date",
		"e9ed3207459ca76b2152320c55e08cb7972e6234e56dd5e6ad0f276afc7ce55d"),
	6: inHeader("sqs", "GET /a%20b/123456789012/q?Action=GetQueueAttributes", "", "host;x-amz-date",
		"0911de5aef924e86507e13106a5121f81668c3578e3de62c41eb83fe19f3e34e"),
	7: inHeader("sqs", "GET /?Action=ListQueues\nX-Test:  two   words \nX-Test:b", "", "host;x-amz-date;x-test",
		"00615993fa30ee3989088e56d3c52834917261fdcf2d583c6bb55ff4dd65976f"),
	8: inHeader("sqs", listQueues+"X-Amz-Content-SHA256:UNSIGNED-PAYLOAD", "{}", "content-type;host;x-amz-content-sha256;x-amz-date;x-amz-target",
		"ffd5b41daa777bd821cd464a8d3b7d4d1c7fb6e844b2ce353f8f56bbda1779bb"),
	9: inURL("sns", "/?"+listTopics+"&X-Amz-Expires=3600",
		"8c20121f3cd098084a0e89df8288699bd173b772554025f8edbc97e6bcb7152c"),
	10: inURL("sqs", "/123456789012/q?Action=ReceiveMessage&Version=2012-11-05&X-Amz-Expires=60",
		"be08d5442e66974a3fcf34ca5cac89b346825b80d08693e8a32123f500b6d965"),
	11: inURL("sns", "/?"+listTopics+"&X-Amz-Expires=3600&X-Amz-Security-Token=TOKEN%2FEXAMPLE%3D%3D",
		"a0848e8e1cc753504ee4cf4a6ce36f6f3bf272295cfe0f1cf61a42f49ce5082f"),
}

const accepted Kind = 0

func check(t *testing.T, err error, kind Kind, text string) {
	t.Helper()
	if err == nil && kind == accepted {
		return
	}
	if got, ok := errors.AsType[*Error](err); !ok || got.Kind != kind || !strings.Contains(got.Message, text) {
		t.Errorf("got %#v, want kind %d with %q", err, kind, text)
	}
}

func TestCases01To11(t *testing.T) {
	for number, v := range vectors {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			if number == 8 {
				check(t, v.verify(0), Mismatch, wrongSignature)
				return
			}
			check(t, v.verify(0), accepted, "")
			check(t, verify(readRequest(v.text), "another", Expected{Service: v.service, Now: newYear}), Mismatch, wrongSignature)
		})
	}
}

func TestBotocoreSpellings(t *testing.T) {
	plus := inHeader("sqs", "GET /?A=x+y", "", "host;x-amz-date", "c7ce5061de47669082d905a3fe69d9c9d760e983959b330fb93f24da48f81547")
	check(t, plus.verify(0), accepted, "")
	date := inHeader("sqs", "GET /", "", "date;host", "5143611151fbb7f8d47933955a91de95d65d1de87194f2d5783f10f5c311be17")
	date.text = strings.Replace(date.text, "X-Amz-Date:20260101T000000Z", "Date:Thu, 01 Jan 2026 00:00:00 -0000", 1)
	check(t, date.verify(0), accepted, "")
}

func TestChangedRequests(t *testing.T) {
	for _, c := range []struct {
		vector   int
		from, to string
		kind     Kind
		text     string
	}{
		{1, ", S", " ,S", accepted, ""},
		{1, "POST /", "POST ", accepted, ""},
		{3, "/q.fifo", "//x/.././q.fifo", accepted, ""},
		{5, "x%20y", "x+y&&", accepted, ""},
		{5, "x%20y", "x%2By", Mismatch, wrongSignature},
		{5, "&b=1", "", Mismatch, wrongSignature},
		{1, "POST", "PUT", Mismatch, wrongSignature},
		{1, ":4566", "", Mismatch, wrongSignature},
		{1, "{}", "{ }", Mismatch, wrongSignature},
		{1, "a5fb", "", Mismatch, wrongSignature},
		{1, "ListQueues", "ListQueues\nX-Amz-Target:AmazonSQS.PurgeQueue", Mismatch, wrongSignature},
		{3, "q.fifo", "r.fifo", Mismatch, wrongSignature},
		{9, "=3600", "=3601", Mismatch, wrongSignature},
		{1, "/20260101/", "/20251231/", Mismatch, "'20251231' != '20260101'"},
		{1, "us-east-1", "eu-west-1", Mismatch, "valid region, not 'eu-west-1'. "},
		{1, "/sqs/", "/sns/", Mismatch, "correct service: 'sqs'. "},
		{1, "aws4_request", "aws5", Mismatch, "terminator"},
		{1, "/aws4_request", "", Incomplete, "exactly 5"},
		{1, "HMAC", "ECDSA-P256", Incomplete, algorithm},
		{9, "HMAC", "ECDSA-P256", Incomplete, algorithm},
		{1, ", Signature", ", odd, Signature", Incomplete, "'odd' not a valid key=value pair"},
		{1, "Signature=", "Other=", Incomplete, "requires 'Signature' parameter."},
		{1, "X-Amz-Date:", "Other:", Incomplete, "either a 'X-Amz-Date' or a 'Date'"},
		{1, "T000000Z", "", Incomplete, "ISO-8601"},
		{1, ";host", "", Incomplete, "'Host' must be"},
		{1, ";x-amz-date", "", Incomplete, "'X-Amz-Date' must be"},
		{1, ";x-amz-target", "", Incomplete, "'X-Amz-Target' must be"},
		{10, "\nHost", "\nX-Amz-Target:AmazonSQS.PurgeQueue\nHost", Incomplete, "'X-Amz-Target' must be"},
		{1, "=content-type", "=accept;content-type", Incomplete, "'accept' is named"},
		{1, "=content-type", "=Content-Type", Incomplete, "lower case"},
		{1, ";host", ";host;host", Incomplete, "sorted"},
		{1, "\nHost", "\nAuthorization:x\nHost", Incomplete, "Only one"},
		{9, "\nHost", "\nAuthorization:x\nHost", Incomplete, "Only one"},
		{9, "&X-Amz-Expires=3600", "", Incomplete, "must include 'X-Amz-Expires'"},
		{9, "=3600", "=0", Incomplete, "from 1 to 604800"},
		{9, "=3600", "=604801", Incomplete, "from 1 to 604800"},
	} {
		t.Run(c.from+" to "+c.to, func(t *testing.T) {
			v := vectors[c.vector]
			if !strings.Contains(v.text, c.from) {
				t.Fatal("nothing to change")
			}
			v.text = strings.ReplaceAll(v.text, c.from, c.to)
			check(t, v.verify(0), c.kind, c.text)
		})
	}
}

func TestTime(t *testing.T) {
	const limit = 15 * time.Minute
	check(t, vectors[1].verify(limit), accepted, "")
	check(t, vectors[1].verify(-limit), accepted, "")
	check(t, vectors[1].verify(limit+time.Second), Mismatch,
		"Signature expired: 20260101T000000Z is now earlier than 20260101T000001Z (20260101T001501Z - 15 min.)")
	check(t, vectors[1].verify(-limit-time.Second), Mismatch,
		"Signature not yet current: 20260101T000000Z is still later than 20251231T235959Z (20251231T234459Z + 15 min.)")
	check(t, vectors[9].verify(time.Hour), accepted, "")
	check(t, vectors[9].verify(-limit-time.Second), Mismatch, "not yet current")
	check(t, vectors[10].verify(61*time.Second), Mismatch, "Signature expired")
}

// TestSigningKeys reuses one Key and one Signature for more scopes, times and header lists than their caches hold.
func TestSigningKeys(t *testing.T) {
	key := NewKey(exampleSecret)
	const want = "b32f6587a2d446c47a963397d87c5b56f10c9d509275021c1ad6f5ea68e10007"
	if got := hex.EncodeToString(derive(key.secret, []byte("20260101/us-east-1/sqs/aws4_request"))); got != want {
		t.Errorf("got signing key %s, want %s", got, want)
	}
	var s Signature
	for i := range 40 {
		now := newYear.AddDate(0, 0, i/2%10)
		r, _ := http.NewRequest("PUT", "http://holdfast.test/a%2Fb?c=d+e", nil)
		r.Header.Set(fmt.Sprint("X-Amz-Meta-", i/3%10), "x")
		Sign(r, []byte("body"), Credentials{"id", exampleSecret}, "here", "holdfast", now)
		request := FromHTTP(r, []byte("body"))
		check(t, s.Parse(request), accepted, "")
		check(t, s.Verify(request, key, Expected{Service: "holdfast", Now: now}), accepted, "")
	}
}

// Every request that verifies must be equivalent to one of the signed test vectors.
func FuzzVerify(f *testing.F) {
	meaning := func(r *Request) string {
		return fmt.Sprintf("%q", []any{
			r.Method, r.Host, cleanPath(string(r.Path)), canonicalQuery(parseQuery(r.Query), parameter.encoded),
			bytes.TrimSpace(bytes.Join(r.Header.Values(headerTarget), nil)), r.Body,
		})
	}
	signed := map[string]bool{}
	for _, v := range vectors {
		f.Add(v.service, v.text)
		signed[meaning(readRequest(v.text))] = true
	}
	f.Fuzz(func(t *testing.T, service, text string) {
		if (vector{service, text}).verify(0) == nil && !signed[meaning(readRequest(text))] {
			t.Errorf("accepted %q", text)
		}
	})
}
