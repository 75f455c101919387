package console_test

import (
	"fmt"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
)

func TestPageOfTopicsIsSmall(t *testing.T) {
	s := newSite(t)
	for i := range 101 {
		s.sns("CreateTopic", "Name", fmt.Sprintf("team07-fulfilment-events-%03d", i))
	}
	if page := s.get("/topics").want(200, "101 topics", "events-099"); len(page.HTML) > 60_000 {
		t.Errorf("the page has %d bytes", len(page.HTML))
	}
	s.wantPollToFit("/topics")
	s.get("/search?q=EVENTS").want(200, "101 topics (showing the first 100)")
}

func TestRouteOfTopicsComesInPages(t *testing.T) {
	s := newSite(t)
	for _, name := range []string{"other", "news-c", "news-b", "News-a"} {
		s.sns("CreateTopic", "Name", name)
	}
	list := s.admin + "/topics?match=NEWS&limit=2"
	first := s.do("GET", list, "").want(200, "News-a", "news-b").lacks("news-c")
	last := s.do("GET", list+"&after="+first.Header.Get(admin.HeaderNext), "").want(200, "news-c").lacks("news-b", "other")
	if total, next := last.Header.Get(admin.HeaderTotal), last.Header.Get(admin.HeaderNext); total != "3" || next != "" {
		t.Errorf("got the total %q and the cursor %q, want 3 and none", total, next)
	}
	s.do("GET", list+"&after=x", "").want(400)
	s.do("GET", s.admin+"/topics?limit=0", "").want(400)
	s.signInAs("222222222222", "*")
	s.get("/topics").want(200, "0 topics")
}

func TestBusiestQueuesAreNotIdle(t *testing.T) {
	s := newSite(t)
	s.get("/").want(200, "No queues yet")
	for i := range 5 {
		s.queue(fmt.Sprint("idle-", i))
	}
	s.skip(time.Minute)
	s.get("/").want(200).lacks("No queues yet", "idle-")
	s.queue("orders").send("x")
	s.skip(2 * time.Minute) // lets the queue's rates fall back to those of the idle queues
	s.get("/").want(200, "Busiest queues", `/orders visible">1<`).lacks("idle-")
	s.wantPollToFit("/")
}

func TestBusiestQueuesTellTheAgeOfPoison(t *testing.T) {
	s := newSite(t)
	orders := s.queue("orders")
	orders.send("x")
	orders.fail(3)
	s.skip(time.Hour)
	s.poll("/").want(200, `/orders oldest":"1 h`)
}
