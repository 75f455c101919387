package admin_test

import (
	"crypto/sha256"
	"encoding/base64"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// Only an unmodified ticket opens a session. The test encodes the claim itself, so that the fuzzer mutates its JSON.
func FuzzTicket(f *testing.F) {
	node, hash := newNode(), sha256.Sum256([]byte("hft_admin"))
	node.settings.Access = raftfsm.PoliciesEnforce
	node.committed, _, _ = iam.New().Apply(iam.Moment{DefaultAccount: own}, iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: own, User: "reader"},
		iam.AddKey{Account: own, User: "reader", ID: "reader", Secret: iam.Secret{Data: "secret of reader"}},
		iam.AddToken{ID: "admin", Hash: hash, Scope: "admin"},
	}})
	node.applied = node.committed
	port := admin.New(admin.Config{
		Node: node, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler),
		RootKey: sigv4.Credentials{ID: "root", Secret: "secret of root"}, APIURL: func(string) string { return "" },
	})
	r := httptest.NewRequest(http.MethodPost, "http://localhost/console/", nil)
	issued, err := port.SignIn(r, "reader", "secret of reader")
	if err != nil {
		f.Fatal(err)
	}
	encoded, signature, _ := strings.Cut(issued, ".")
	claim, _ := base64.RawURLEncoding.DecodeString(encoded)
	for _, holder := range []string{`"key":"reader"`, `"key":"root"`, `"key":""`, `"token":"` + base64.StdEncoding.EncodeToString(hash[:]) + `"`} {
		f.Add(strings.Replace(string(claim), `"key":"reader"`, holder, 1), "."+signature)
	}
	f.Fuzz(func(t *testing.T, claim, rest string) {
		ticket, want := base64.RawURLEncoding.EncodeToString([]byte(claim))+rest, http.StatusUnauthorized
		if ticket == issued {
			want = http.StatusOK
		}
		if _, err := port.Enter(r, ticket); routeStatus(err) != want {
			t.Errorf("got %v, want status %d", err, want)
		}
	})
}
