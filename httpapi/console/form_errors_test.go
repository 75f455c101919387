package console_test

import (
	"regexp"
	"testing"
	"time"
)

var invalidControl = regexp.MustCompile(`name="(\w+)" aria-invalid="true"`)

// pointsAt checks that a rejected form marks one field, or none if name is empty.
func (p *page) pointsAt(t *testing.T, name string) *page {
	t.Helper()
	got := ""
	for _, found := range invalidControl.FindAllStringSubmatch(p.content(), -1) {
		got += found[1]
	}
	if got != name {
		t.Errorf("the form points at %q, want %q: %s", got, name, regexp.MustCompile(`role="alert">.*`).FindString(p.content()))
	}
	return p
}

func TestRejectedFormsPointAtTheField(t *testing.T) {
	s := newSite(t)
	s.queue("taken")
	s.sns("CreateTopic", "Name", "news")
	s.skip(time.Second)
	subscribe := "/topics/" + ownAccount + "/news/subscribe"
	for _, tt := range []struct {
		path, field string
		typed       []string
	}{
		{"/queues/create", "Name", []string{"Name", "a b"}},
		{"/queues/create", "Name", []string{"Name", "taken"}},
		{"/queues/create", "Type", []string{"Name", "q.fifo"}},
		{"/queues/create", "VisibilityTimeout", []string{"Name", "q", "VisibilityTimeout", "-1"}},
		{"/queues/create", "DeadLetterQueue", []string{"Name", "q", "DeadLetterQueue", "absent"}},
		{"/queues/create", "Policy", []string{"Name", "q", "Policy", "{"}},
		{"/queues/create", "RedriveAllowPolicy", []string{"Name", "q", "RedriveAllowPolicy", "{"}},
		{"/topics/create", "Name", []string{"Name", "a b"}},
		{"/topics/create", "DeliveryPolicy", []string{"Name", "t", "DeliveryPolicy", "{"}},
		{subscribe, "Endpoint", []string{"Endpoint", "absent"}},
		{subscribe, "Endpoint", []string{"Protocol", "https", "Endpoint", "ftp://127.0.0.1/"}},
		{subscribe, "FilterPolicy", []string{"Endpoint", "taken", "FilterPolicy", `{"a":1}`}},
	} {
		s.submit(s.get(tt.path), tt.typed...).pointsAt(t, tt.field)
	}
}

func TestBannerShowsNoTextFromItsURL(t *testing.T) {
	s := newSite(t)
	s.get("/topics?done=topic+deleted").want(200, "Topic deleted.")
	for _, done := range []string{"call+555+deleted", "topic+555", "topic+555+deleted", "555"} {
		s.get("/topics?done=" + done).want(200).lacks(`id="done"`)
	}
}
