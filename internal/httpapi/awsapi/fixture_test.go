package awsapi_test

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/valyala/fasthttp"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const account = "111111111111"

var (
	rootKey = sigv4.Credentials{ID: "AKIAROOT", Secret: "secret-of-the-root-key"}
	userKey = sigv4.Credentials{ID: "AKIAUSER", Secret: "secret-of-the-user-key"}
)

// fixture is a server backed by an in-memory node that enforces access control. Its user "u" has no permissions.
type fixture struct {
	t      testing.TB
	node   *cluster.Node
	server *awsapi.Server
	log    *audit.Log
	trail  bytes.Buffer // audit log output; complete once log is closed
}

func newFixture(t testing.TB, services ...*awsapi.Service) *fixture {
	t.Helper()
	c := cluster.Config{InMemory: store.NewInMemory(), Memory: 1 << 40, RequestTimeout: time.Minute, Seed: raftfsm.DefaultSettings(), Ephemeral: true}
	c.Seed.Account, c.Seed.Access = account, raftfsm.PoliciesEnforce
	node, err := cluster.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{t: t, node: node}
	f.log = audit.New(&f.trail, audit.Config{})
	t.Cleanup(func() { node.Close() })
	f.server = awsapi.New(t.Context(), node, awsapi.Config{
		Services: services, Logger: slog.New(slog.DiscardHandler), RootKey: rootKey, MaxBodies: 1 << 20,
		Audit: f.log, Now: time.Now, NewID: wire.RandomUUID,
	})
	f.do(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "u"},
		iam.AddKey{Account: account, User: "u", ID: userKey.ID, Secret: iam.Secret{Data: userKey.Secret}},
	}})
	return f
}

func (f *fixture) do(c raftfsm.Command) {
	f.t.Helper()
	outcome, err := f.node.Do(f.t.Context(), c)
	if err := cmp.Or(err, outcome.Err); err != nil {
		f.t.Fatalf("%+v: %v", c, err)
	}
}

// request builds a POST request; headers are alternating names and values. The request is unsigned if key is zero.
func (f *fixture) request(key sigv4.Credentials, service, path, body string, headers ...string) *fasthttp.RequestCtx {
	f.t.Helper()
	r, _ := http.NewRequest(http.MethodPost, "http://localhost"+path, strings.NewReader(body))
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	if key.ID != "" {
		credentials, hash := aws.Credentials{AccessKeyID: key.ID, SecretAccessKey: key.Secret}, fmt.Sprintf("%x", sha256.Sum256([]byte(body)))
		if err := v4.NewSigner().SignHTTP(f.t.Context(), credentials, r, hash, service, "us-east-1", time.Now()); err != nil {
			f.t.Fatal(err)
		}
	}
	var sent bytes.Buffer
	r.Write(&sent)
	var ctx fasthttp.RequestCtx
	ctx.Init(new(fasthttp.Request), &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, nil)
	ctx.Response.Header.SetNoDefaultContentType(true) // matches the real HTTP server's setting
	if err := ctx.Request.Read(bufio.NewReader(&sent)); err != nil {
		f.t.Fatal(err)
	}
	return &ctx
}

// serve returns the status, content type and body of the response.
func (f *fixture) serve(ctx *fasthttp.RequestCtx) string {
	defer f.server.Serve(ctx).Release()
	return fmt.Sprintf("%d %s %s", ctx.Response.StatusCode(), ctx.Response.Header.ContentType(), ctx.Response.Body())
}
