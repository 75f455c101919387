package testbroker

import (
	"net/http"
	"net/url"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/httpapi"
	"holdfast.internal/internal/httpapi/awsclient"
)

// SDKConfig configures an SDK client of any service to act as the principal. The client does not retry.
func (b *Broker) SDKConfig(as httpapi.Principal) aws.Config {
	return aws.Config{
		Region:       "local",
		BaseEndpoint: aws.String(apiURL),
		HTTPClient:   inProcess{b.api, as},
		Retryer:      func() aws.Retryer { return aws.NopRetryer{} },
	}
}

// inProcess is an aws.HTTPClient that calls the API server directly.
type inProcess struct {
	api *httpapi.Server
	as  httpapi.Principal
}

func (c inProcess) Do(in *http.Request) (*http.Response, error) {
	request := in.Clone(in.Context())
	request.URL.RawQuery = url.Values{awsclient.RESTParameter: {in.Method + " " + in.URL.RequestURI()}}.Encode()
	if request.Body == nil {
		request.Body = http.NoBody
	}
	return c.api.Call(request, c.as)
}
