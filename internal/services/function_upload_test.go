package services_test

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi"
	"holdfast.internal/internal/testutil/testenv"
)

func TestUploadOutlivesTheReadTimeoutOnlyWhileItKeepsPace(t *testing.T) {
	t.Parallel()
	const timeout = 500 * time.Millisecond
	m, port := startLambda(t), listen(t)
	api, err := withoutPoller().NewAPI(m.node, httpapi.Config{RootKey: rootKey, ReadTimeout: timeout})
	testenv.Must(t, err)
	t.Cleanup(api.Abort)
	go api.Serve(port)
	m.api = "http://" + port.Addr().String()

	const end = `"}}`
	cases := []struct {
		name, path string
		size, want int
	}{
		{"fast upload", functionsPath, 1 << 20, http.StatusForbidden}, // it is read to its end, and is not signed
		{"slow upload", functionsPath, 1 << 10, http.StatusRequestTimeout},
		{"other request", pathOfF + "/policy", 1 << 20, http.StatusRequestTimeout},
	}
	var conns []io.ReadWriter
	for _, c := range cases {
		start := `{"Code":{"ZipFile":"` + strings.Repeat("A", c.size)
		conns = append(conns, m.beginRequest(c.path, len(start)+len(end), start))
	}
	time.Sleep(3 * timeout)
	for i, c := range cases {
		_, _ = io.WriteString(conns[i], end) // fails if the server has given up
		response, err := http.ReadResponse(bufio.NewReader(conns[i]), nil)
		testenv.Must(t, err)
		if response.Body.Close(); response.StatusCode != c.want {
			t.Errorf("%s: got %d, want %d", c.name, response.StatusCode, c.want)
		}
	}
}
