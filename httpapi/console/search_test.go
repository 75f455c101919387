package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/internal/httpapi/adminapi"
)

func TestSearch(t *testing.T) {
	s := newSite(t)
	q := s.queue("orders")
	s.sns("CreateTopic", "Name", "order-events")
	id, topic := q.send("an apple"), "/topics/"+ownAccount+"/order-events"
	for _, test := range [][2]string{
		{"DERS", q.page},
		{` "` + q.arn + "\",\r\n", q.page},
		{"https://mq.example/sqs/" + ownAccount + "/orders/", q.page},
		{"events", topic},
		{"arn:aws:sns:us-east-1:" + ownAccount + ":order-events:" + id, topic},
		{" ", "/queues"},
		{"arn:aws:s3:::bucket", "/search"},
		{"//mq.example/a/b", "/search"},
		{"%zz", "/search"},
	} {
		if got := s.get("/search?q=" + url.QueryEscape(test[0])).URL.Path; got != "/console"+test[1] {
			t.Errorf("%q leads to %s, want %s", test[0], got, test[1])
		}
	}
	alarm := s.get("/search?q=" + url.QueryEscape("arn:aws:cloudwatch:us-east-1:"+ownAccount+":alarm:shop/orders: a&b")).URL
	if query := alarm.Query(); alarm.Path != "/console/alarm" || query.Get("account") != ownAccount || query.Get("name") != "shop/orders: a&b" {
		t.Errorf("the ARN of an alarm leads to %s", alarm)
	}
	s.get("/search?q=order").want(200, "1 queue", "1 topic")
	s.get("/search?q=%3Cb%3E").want(200, "No name contains").lacks("<b>")
	s.get("/search?in="+ownAccount+"/orders&q="+id).want(200, "an apple")
	s.click(s.get("/search?q="+id).lacks("orders"), "Search the log").want(200, "visible in orders")
}

func TestSearchOfALongListIsBoundedAndFallsBackToThePrefix(t *testing.T) {
	endless := func(port adminapi.Port) adminapi.Part {
		list := func(w http.ResponseWriter, r *http.Request) {
			next := r.FormValue("after") + "x"
			name := fmt.Sprint("page-", len(next))
			if r.FormValue("prefix") == "night" {
				name = "nightly"
			}
			port.Respond(w, fieldsOf("next", next, "items", []any{fieldsOf("account", ownAccount, "group", "nights", "name", name)}))
		}
		return adminapi.Part{Routes: []adminapi.Route{adminapi.NewRoute("GET /schedules", "ListSchedules", adminapi.Rule{}, list)}}
	}
	s := newSite(t, func(c *admin.Config, _ *console.Config) {
		c.Services = []adminapi.Service{admin.SQS, admin.SNS, admin.IAM, endless}
	})
	s.get("/search?q=PAGE").want(200, ">nights/page-10<", "enter its ARN").lacks("page-11")
	s.get("/search?q=night").want(200, ">nights/nightly<", ">schedule group<").lacks("page-1")
	s.signInAs(ownAccount, "holdfast:Read")
	s.get("/search?q=page").want(200, "No name contains this text.")
}
