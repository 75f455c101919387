package awsclient_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
)

func TestFirstPolicyWhenRulesCannotBeListed(t *testing.T) {
	for _, tt := range []struct {
		code, message string
		requests      int // expected number of requests for two queues
		fails         bool
	}{
		{"ServiceUnavailable", awsclient.OlderState, 1, false},
		{"AccessDeniedException", "", 2, false},
		{"InternalFailure", "", 2, true},
	} {
		requests := 0
		clients := awsclient.New(arns.Scope{}, "000000000000", true, func(*http.Request) (*http.Response, error) {
			requests++
			response := httptest.NewRecorder()
			response.Header().Set("X-Amzn-Requestid", "1")
			response.WriteHeader(http.StatusBadRequest)
			fmt.Fprintf(response, `{"__type":%q,"Message":%q}`, tt.code, tt.message)
			return response.Result(), nil
		})
		clients.Senders = func(context.Context, string) ([]string, error) { return nil, nil }
		for _, queue := range []string{"a", "b"} {
			if _, err := clients.TopicsToAllow(t.Context(), queue, "", []string{topicA}); (err != nil) != tt.fails {
				t.Errorf("%s: got %v", tt.code, err)
			}
		}
		if requests != tt.requests {
			t.Errorf("%s: got %d requests, want %d", tt.code, requests, tt.requests)
		}
	}
}
