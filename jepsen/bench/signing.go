package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Signer signs r, which will be sent with the given body. service is "sqs" or "sns".
type Signer func(r *http.Request, body []byte, service string)

// endpoint is the API URL of a node, with the signer for its requests.
type endpoint struct {
	*url.URL
	signer Signer      // nil if the broker does not verify signatures
	tls    *tls.Config // nil for the default
}

// signIfAsked enables signing only if the broker rejects a dummy signature. Signing costs the load generator CPU time,
// so a broker that does not verify signatures is measured without it.
func (t *target) signIfAsked(ctx context.Context, signer Signer) error {
	if signer == nil {
		return nil
	}
	c := newConnection(t.endpoints[0])
	c.until(time.Now().Add(time.Minute))
	defer c.close()
	status, _, err := c.roundTrip(ctx, shape{protocol: JSON}.fill(newRequest(c.endpoint.Host, JSON, callList), callList))
	if err != nil {
		return fmt.Errorf("list queues: %w", err)
	}
	if status == http.StatusForbidden {
		for i := range t.endpoints {
			t.endpoints[i].signer = signer
		}
	}
	return nil
}

// apply signs r. It clones the headers first, because they may be shared with other requests.
func (sign Signer) apply(r *http.Request, body []byte) {
	service := "sqs"
	if call(r.UserAgent()[len(userAgent)]-firstCall) == callPublish {
		service = "sns"
	}
	r.Header = r.Header.Clone()
	sign(r, body, service)
}

// rewrite returns a signed copy of a whole HTTP message.
func (sign Signer) rewrite(request []byte) ([]byte, error) {
	r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(request)))
	if err != nil {
		return nil, err
	}
	sign.apply(r, request[len(request)-int(r.ContentLength):])
	var signed bytes.Buffer
	err = r.Write(&signed)
	return signed.Bytes(), err
}
