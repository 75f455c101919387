package manual_test

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

func TestFunctionsPage(t *testing.T) {
	p := open(t, "functions.md")
	serveWithRootKey(p) // the examples must have every permission that they need

	var gotCat atomic.Bool
	listener, err := net.Listen("tcp", p.Address("127.0.0.1:8080"))
	testenv.Must(t, err)
	handler := &httptest.Server{Listener: listener, Config: &http.Server{ReadHeaderTimeout: time.Minute}}
	handler.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if event, _ := io.ReadAll(r.Body); strings.Contains(string(event), `"cat.png"`) {
			gotCat.Store(true)
			return
		}
		w.Header().Set("X-Amz-Function-Error", "Unhandled")
	})
	handler.Start()
	defer handler.Close()

	p.Run("topic publish")
	p.Await("the event", gotCat.Load)

	testenv.Contains(t, p.Run("onFailure"), "create function resize", "no effect")
	p.Shell("holdfast topic publish uploads broken.png")
	testenv.Contains(t, p.Shell("holdfast queue receive failed --wait 20s"), "RetriesExhausted", "broken.png")

	testenv.Contains(t, p.Run("lambda-timeout"), "lambda-timeout is 30s,resize=2m")

	p.StandIn("docker", `[[ $1 == run ]]`) // the client tests run the real emulator
	p.Run("docker run")
	testenv.Contains(t, p.Shell("holdfast settings get lambda"), "ship=http://"+p.Address("127.0.0.1:9000"))
}
