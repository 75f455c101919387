package httpapi_test

import (
	"bufio"
	"bytes"
	"net"
	"strings"
	"testing"

	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/valyala/fasthttp"
)

// Verification and decision of a user's SendMessage of 1 KiB, with the headers that the SDK for Go signs.
func BenchmarkVerifyAndDecide(b *testing.B) {
	w := newWorld(b)
	body := `{"QueueUrl":"` + worldQueue + `","MessageBody":"` + strings.Repeat("x", 1024) + `"}`
	r := w.nobody.request(sqsJSON, "SendMessage", body)
	r.Header.Set("Amz-Sdk-Invocation-Id", "9b78ea1c-d5db-476e-bc73-0e1b54475bcc")
	r.Header.Set("Amz-Sdk-Request", "attempt=1; max=3")
	if err := v4.NewSigner().SignHTTP(b.Context(), w.full.credentials(), r, payloadHash(body), "sqs", "us-east-1", w.full.now()); err != nil {
		b.Fatal(err)
	}
	var sent bytes.Buffer
	r.Write(&sent)
	var ctx fasthttp.RequestCtx
	ctx.Init(new(fasthttp.Request), &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, nil)
	if err := ctx.Request.Read(bufio.NewReader(&sent)); err != nil {
		b.Fatal(err)
	}
	check, err := w.server.AccessCheck(&ctx)
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		if err := check(); err != nil {
			b.Fatal(err)
		}
	}
}
