package conformance

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"sync"
)

// snsRecordings returns the recorded responses of Amazon SNS, and of SQS for the delivered messages, as boto3 presents
// them. They are keyed by test name and then by step.
var snsRecordings = sync.OnceValues(func() (map[string]recording, error) {
	text, err := os.ReadFile("testdata/recordings/test_sns.json")
	if err != nil {
		return nil, err
	}
	text = caller.ReplaceAll(text, []byte(":root")) // in these tests every caller is its account's root user
	var all map[string]recording
	return all, json.Unmarshal(text, &all)
})

var caller = regexp.MustCompile(`:user/<resource:[0-9]+>`)

// snsGolden compares SNS and SQS responses with a recorded test.
type snsGolden struct {
	*golden
	stage *stage
}

// recorded returns the recording of the named test.
func (s *stage) recorded(name string) *snsGolden {
	s.Helper()
	all, err := snsRecordings()
	if err != nil {
		s.Fatal(err)
	}
	r, ok := all[name]
	if !ok {
		s.Fatalf("there is no recording of %s", name)
	}
	g := &golden{scene: s.scene, name: name, steps: maps.Clone(r.Content), compared: map[string]bool{}}
	s.Cleanup(g.finish)
	return &snsGolden{golden: g, stage: s}
}

// sns calls an SNS action, compares the response with the recorded step, and returns the output.
func (g *snsGolden) sns(step, action string, members in) tree {
	g.Helper()
	a := g.stage.sns(action, members)
	g.is(step, a)
	return a.out
}

// received receives from a queue, compares the response with the recorded step, and deletes the messages.
func (g *snsGolden) received(step, queueURL string, members in) {
	g.Helper()
	got := g.receivedAll(queueURL, 1, members)
	response := map[string]any{"ResponseMetadata": map[string]any{"HTTPStatusCode": float64(200)}}
	if len(got) > 0 {
		response["Messages"] = got
	}
	g.same(step, response)
}

// messages receives n messages and compares them with a step that recorded only the messages, not the full response.
func (g *snsGolden) messages(step, queueURL string, n int, members in) {
	g.Helper()
	g.same(step, map[string]any{"Messages": g.receivedAll(queueURL, n, members)})
}

func (g *snsGolden) receivedAll(queueURL string, n int, members in) []any {
	g.Helper()
	var got []any
	for range 10 {
		messages := g.receive(queueURL, in{"MaxNumberOfMessages": 10, "VisibilityTimeout": 60}, members)
		for _, m := range messages {
			g.delete(queueURL, handle(m))
			got = append(got, map[string]any(m))
		}
		if len(got) >= n {
			break
		}
	}
	return got
}
