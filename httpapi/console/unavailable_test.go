package console_test

import (
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

func TestMessageSurvivesAnUnknownOutcome(t *testing.T) {
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	q := s.queue("orders")
	lost := &fadingNode{Node: s.node}
	lost.lost.Store(true)
	s.serve(s.newPort(func(c *admin.Config, _ *console.Config) { c.Node = lost }))
	for path, field := range map[string]string{q.page + "/send": "body", newsPath + "/publish": "message"} {
		form := s.get(path)
		key := regexp.MustCompile(`name="key" value="\w+"`).FindString(form.HTML)
		s.submit(form, field, "typed").want(503, "typed</textarea>", "may still be applied", key).lacks("Nothing was changed")
	}
}

func TestRejectedMessageKeepsItsIdempotencyKey(t *testing.T) { // an earlier attempt may have had an unknown outcome
	s := newSite(t)
	s.sns("CreateTopic", "Name", "news")
	for _, path := range []string{s.queue("orders").page + "/send", newsPath + "/publish"} {
		form := s.get(path)
		s.submit(form, "attributes", "invalid").want(400, regexp.MustCompile(`name="key" value="\w+"`).FindString(form.HTML))
	}
}

func TestBackpressureIsExplained(t *testing.T) {
	t.Parallel()
	var full atomic.Bool
	s := startSite(t, services.All(), cluster.Config{Ephemeral: true, RequestTimeout: 300 * time.Millisecond, FreeDisk: func() (int64, error) {
		if full.Load() {
			return 0, nil
		}
		return 1 << 40, nil
	}})
	s.await("readiness", func() bool { ready, _ := s.node.Ready(); return ready })
	s.sns("CreateTopic", "Name", "news")
	q := s.queue("orders")
	user := &site{t: t, node: s.node, api: s.api, apiServer: s.apiServer, services: s.services, browser: &http.Client{}}
	user.browser.Jar, _ = cookiejar.New(nil)
	user.signInAs(ownAccount, "holdfast:Read")
	const finding = "The node is throttling sends"
	s.get("/map").want(200).lacks(finding)
	picture := regexp.MustCompile(`"rows":\[.*?\]`).FindString(s.poll("/map").HTML)
	full.Store(true)
	s.await("backpressure", func() bool { s.skip(time.Second); return strings.Contains(s.get("/").HTML, finding) })

	s.get("/map").want(200, finding)
	s.poll("/map").want(200).lacks(picture)
	user.get("/map").want(200, "Sign out").lacks(finding, "Findings are not shown")

	var submitting sync.WaitGroup // each waits for the API client's retries
	pages := make(chan *page, 6)
	for path, typed := range map[string][]string{
		q.page + "/send": {"body", "typed"}, newsPath + "/publish": {"message", "typed"},
		"/topics/create": {"Name", "typed"}, "/schedule-groups/create": {"Name", "typed"},
		"/bus/send?account=" + ownAccount + "&name=default": {"source", "typed", "type", "t"},
		"/alarms/create?queue=orders":                       {"AlarmName", "typed", "Threshold", "1"},
	} {
		submitting.Go(func() { pages <- s.submit(s.get(path), typed...) })
	}
	submitting.Wait()
	close(pages)
	for p := range pages {
		p.want(p.Status, "typed", "low on memory or disk space", "Nothing was changed").pointsAt(t, "")
	}
}

func TestFunctionFormsNameTheStateVersionTheyNeed(t *testing.T) {
	seed := raftfsm.DefaultSettings()
	seed.Version, seed.VersionLimit = 5, 5
	s := startSite(t, services.All(), cluster.Config{Ephemeral: true, Seed: seed})
	s.await("readiness", func() bool { ready, _ := s.node.Ready(); return ready })
	s.submit(s.get("/functions/create"), "Name", "f", "URL", "http://127.0.0.1:21300/").
		want(409, "needs state version 6", "holdfast settings set lambda", "Nothing was changed").lacks("ChangeFunctionURL")
}
