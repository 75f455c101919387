package bench

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Signer signs a request that will be sent with this body, for the service sqs or sns.
type Signer func(r *http.Request, body []byte, service string)

// endpoint is an API port.
type endpoint struct {
	*url.URL
	signer Signer // nil: it takes any signature
}

// signIfAsked signs from now on if the broker refuses a made-up signature. Signing costs the load
// processor time, so one that verifies nothing is measured without.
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

// apply gives r headers of its own, with a signature.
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
