package awsclient

import (
	"context"
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"net/url"
)

const formType = "application/x-www-form-urlencoded"

// IAM is like REST for an action of IAM, which speaks only Query. out receives the result element of the XML response.
// Only ListPolicies and the actions that manage roles are available without the API port.
func (c *Clients) IAM(ctx context.Context, action string, in url.Values, out any) error {
	form := url.Values{"Action": {action}, "Version": {"2010-05-08"}}
	maps.Copy(form, in)
	return c.post(ctx, "", http.Header{"Content-Type": {formType}}, []byte(form.Encode()), out)
}

// decodeResult decodes the first child of a Query response's root element, which is the result.
func decodeResult(response *http.Response, out any) error {
	decoder := xml.NewDecoder(response.Body)
	for depth := 0; ; {
		token, err := decoder.Token()
		if err != nil {
			return fmt.Errorf("find the result: %w", err)
		}
		if start, ok := token.(xml.StartElement); ok {
			if depth++; depth == 2 {
				return decoder.DecodeElement(out, &start)
			}
		}
	}
}

// queryError returns the code and message of a Query error response. The code is empty if there is none.
func queryError(response *http.Response) (code, message string) {
	var document struct {
		Error struct{ Code, Message string }
	}
	_ = xml.NewDecoder(response.Body).Decode(&document) // the caller handles a missing code
	return document.Error.Code, document.Error.Message
}
