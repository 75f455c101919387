package awsclient

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
)

// stsPort issues sessions whose key ID is the token, and responds to other requests with a fixed status.
type stsPort struct {
	assumeStatus, otherStatus int
	code                      string
}

func (p *stsPort) Do(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("X-Amzn-Query-Error", p.code+";Sender")
	if r.FormValue("Action") == "AssumeRoleWithWebIdentity" {
		w.WriteHeader(p.assumeStatus)
	} else {
		w.WriteHeader(p.otherStatus)
	}
	fmt.Fprintf(w, "<Response><Result><Credentials><AccessKeyId>%s</AccessKeyId></Credentials></Result></Response>", r.FormValue("WebIdentityToken"))
	return w.Result(), nil
}

func TestWebIdentityIsRenewedWithTheCurrentToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		port := new(stsPort)
		w := &WebIdentity{
			Client: port, Endpoint: "http://holdfast.invalid", TokenFile: filepath.Join(t.TempDir(), "token"),
			Fallback: aws.Credentials{AccessKeyID: "fallback"},
		}
		for i, step := range []struct {
			what     string
			after    time.Duration
			port     stsPort
			rejected bool // a request with the credentials
			want     string
		}{
			{"no leader", 0, stsPort{503, 503, ""}, false, "503"},
			{"access is open", 0, stsPort{200, 200, ""}, false, "fallback"},
			{"access is enforced", time.Minute, stsPort{200, 403, ""}, true, "token2"},
			{"early in the session", 29 * time.Minute, stsPort{200, 403, ""}, false, "token2"},
			{"halfway", time.Minute, stsPort{200, 403, ""}, false, "token4"},
			{"denied at once", time.Second, stsPort{200, 403, "AccessDenied"}, true, "token4"},
			{"after the pause", renewalPause, stsPort{200, 403, ""}, false, "token6"},
			{"renewal fails", 59 * time.Minute, stsPort{400, 403, ""}, false, "token6"},
			{"expired", time.Minute, stsPort{400, 403, ""}, false, "400"},
			{"recovered", 0, stsPort{200, 403, ""}, false, "token9"},
			{"revoked at once", 0, stsPort{200, 403, "InvalidClientTokenId"}, true, "token10"},
			{"revoked for good", 0, stsPort{403, 403, "InvalidClientTokenId"}, true, "token10"},
			{"pause after a failure", 0, stsPort{200, 403, "InvalidClientTokenId"}, true, "token10"},
		} {
			time.Sleep(step.after)
			if err := os.WriteFile(w.TokenFile, fmt.Appendln(nil, fmt.Sprint("token", i)), 0o600); err != nil {
				t.Fatal(err)
			}
			if *port = step.port; step.rejected {
				response, _ := w.Do(httptest.NewRequest(http.MethodPost, w.Endpoint, nil))
				response.Body.Close()
			}
			got, err := w.Retrieve(t.Context())
			if got.AccessKeyID != step.want && !strings.Contains(fmt.Sprint(err), step.want) {
				t.Errorf("%s: got %q, %v; want %s", step.what, got.AccessKeyID, err, step.want)
			}
		}
	})
}
