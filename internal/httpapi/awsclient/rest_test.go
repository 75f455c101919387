package awsclient_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
)

func TestEventBridgeErrorsExplainThemselves(t *testing.T) {
	for body, want := range map[string]string{
		`{"__type":"ResourceNotFoundException","message":"No such rule."}`: "No such rule.",
		`{"__type":"com.amazon.coral.service#UnknownOperationException"}`:  awsclient.OlderNode,
	} {
		clients := awsclient.New(arns.Scope{}, "000000000000", false, func(*http.Request) (*http.Response, error) {
			header := http.Header{"X-Amzn-Requestid": {"1"}}
			return &http.Response{StatusCode: http.StatusBadRequest, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
		})
		if err := clients.EventBridge(t.Context(), "DescribeRule", nil, nil); err == nil || awsclient.Cause(err).Error() != want {
			t.Errorf("%s: got %v, want %s", body, err, want)
		}
	}
}
