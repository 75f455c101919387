package nemesis

import (
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

func expectBadRestore(t *testing.T, err error, want string) {
	t.Helper()
	if want == "" {
		testenv.Must(t, err)
	} else if !errors.Is(err, ErrBadRestore) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an incorrect restore with %q", err, want)
	}
}

func TestExpectMessages(t *testing.T) {
	a, b := message{body: "a", id: "1", handle: "old"}, message{body: "b", id: "2"}
	for name, test := range map[string]struct {
		got  []message
		want string
	}{
		"other order and handle": {[]message{b, {body: "a", id: "1", handle: "new"}}, ""},
		"missing":                {[]message{a}, `("b") is missing`},
		"other ID":               {[]message{a, {body: "b", id: "3"}}, `("b") is missing`},
		"duplicate":              {[]message{a, b, b}, "unexpectedly delivered message 2"},
	} {
		t.Run(name, func(t *testing.T) { expectBadRestore(t, expectMessages("then", test.got, []message{a, b}), test.want) })
	}
}

func TestExpectNoReuse(t *testing.T) {
	lost := []message{{id: "1", handle: "a"}, {id: "2", handle: "b", sequence: "7"}}
	for want, fresh := range map[string]message{
		"":               {id: "3", handle: "c"},
		"MessageId":      {id: "2", handle: "c"},
		"receipt handle": {id: "3", handle: "a"},
		"SequenceNumber": {id: "3", handle: "c", sequence: "7"},
	} {
		expectBadRestore(t, expectNoReuse([]message{fresh}, lost), want)
	}
}

// A copy of a data directory is a faulty backup: its counters continue without a gap.
func TestRestoreCheckFindsFaultyRestores(t *testing.T) {
	testenv.RequireAll(t)
	binary, err := build()
	testenv.Must(t, err)
	startNode := func(dir string) (*fault.Node, restoreClient) {
		n, err := fault.Start(t.Context(), fault.Options{Binary: binary, DataDir: dir, Flags: []string{"--disk-reserve", "1MiB"}})
		testenv.Must(t, err)
		t.Cleanup(func() { testenv.Must(t, n.Kill()) })
		return n, newRestoreClient(n.Endpoint(), &http.Transport{DisableKeepAlives: true})
	}
	copied, empty := t.TempDir(), t.TempDir()
	origin, client := startNode(t.TempDir())
	var check restoreCheck
	testenv.Must(t, check.prepare(t.Context(), client, func() error {
		return errors.Join(origin.Kill(), os.CopyFS(copied, os.DirFS(origin.DataDir())), origin.Restart(t.Context()))
	}))

	_, client = startNode(empty)
	expectBadRestore(t, check.verify(t.Context(), client, "empty"), "a queue or topic of the backup is missing")
	testenv.Must(t, client.create(t.Context()))
	expectBadRestore(t, check.verify(t.Context(), client, "empty"), `("visible in the backup: standard") is missing`)
	_, err = client.sns.DeleteTopic(t.Context(), &sns.DeleteTopicInput{TopicArn: new(restoreTopic)})
	testenv.Must(t, err)
	_, err = client.sns.CreateTopic(t.Context(), &sns.CreateTopicInput{Name: new(restoreName)})
	testenv.Must(t, err)
	expectBadRestore(t, new(restoreCheck).verify(t.Context(), client, "unsubscribed"), "received 2 of 3")

	_, client = startNode(copied)
	expectBadRestore(t, check.verify(t.Context(), client, "copied"), `("copied: standard") is missing`)
}
