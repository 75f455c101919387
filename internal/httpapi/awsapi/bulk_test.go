package awsapi_test

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsapi"
)

func TestBulkRequestIsChargedForItsParsedSize(t *testing.T) {
	var f *fixture
	var leased int
	actions := awsapi.Actions("toy", []awsapi.Action{{Name: "Load", Rule: awsapi.OnAccount, Run: func(*awsapi.Request) error {
		leased = f.server.Leased()
		return nil
	}}})
	f = newFixture(t, &awsapi.Service{Name: "toy", Actions: actions, Bulk: true, TargetPrefix: "Toy.", Claim: awsapi.ClaimCBOR("Toy", actions)})

	const values = 100 * 1000
	for name, c := range map[string]struct{ path, body, header, value string }{
		"JSON": {"/", `{"v":[` + strings.Repeat("0,", values) + `0]}`, "X-Amz-Target", "Toy.Load"},
		"CBOR": {"/service/Toy/operation/Load", "\xa1\x61v\x98\x64" + strings.Repeat("\x99\x03\xe8"+strings.Repeat("\x00", 1000), 100), "smithy-protocol", "rpc-v2-cbor"},
	} {
		var body bytes.Buffer
		w := gzip.NewWriter(&body)
		w.Write([]byte(c.body))
		w.Close()
		leased = 0
		got := f.serve(f.request(rootKey, "toy", c.path, body.String(), c.header, c.value, "Content-Encoding", "gzip"))
		if !strings.HasPrefix(got, "200 ") || leased < 64*values || f.server.Leased() != 0 {
			t.Errorf("%s: got %s, with %d bytes leased during the action and %d after it", name, got, leased, f.server.Leased())
		}
	}
}
