package console_test

import (
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/services"
)

func (s *site) scheduler(method, path, body string) *page {
	s.t.Helper()
	return s.do(method, s.api+path, body, "Content-Type", "application/json", "Authorization", strings.Replace(anySignature, "/sns/", "/scheduler/", 1))
}

// putSchedule creates or updates a schedule, given the JSON members of it and of its target.
func (s *site) putSchedule(method, name, members, target string) {
	s.t.Helper()
	if !strings.Contains(members, "FlexibleTimeWindow") {
		members += `,"FlexibleTimeWindow":{"Mode":"OFF"}`
	}
	s.scheduler(method, "/schedules/"+name, `{`+members+`,"Target":{"RoleArn":"arn:aws:iam::000000000000:role/r",`+target+`}}`).want(200)
}

func TestSchedulePageListsTheNextOccurrences(t *testing.T) {
	s := newSiteWith(t, services.All())
	target := `"Arn":"` + s.queue("q").arn + `"`
	const march27 = `"ScheduleExpressionTimezone":"Europe/Berlin","StartDate":4109788800` // in 2100; the clocks change on the 28th
	item := regexp.MustCompile(`<li>(\w{3} \d[^<]*)`)
	for name, tt := range map[string]struct {
		members, first, text string
		count                int
	}{
		"cron":  {`"ScheduleExpression":"cron(30 2 * * ? *)",` + march27, "Sat 2100-03-27 02:30:00 CET,Mon 2100-03-29 02:30:00 CEST", "Europe/Berlin.</p>", 10},
		"rate":  {`"ScheduleExpression":"rate(1 day)","EndDate":4109961600,` + march27, "Sat 2100-03-27 01:00:00 CET,Sun 2100-03-28 01:00:00 CET,Mon 2100-03-29 02:00:00 CEST", "no later", 3},
		"once":  {`"ScheduleExpression":"at(2099-01-01T09:00:00)",` + march27, "Thu 2099-01-01 09:00:00 CET", "fires once", 1},
		"off":   {`"ScheduleExpression":"rate(1 day)","State":"DISABLED"`, "", "fires as soon as you enable it", 0},
		"past":  {`"ScheduleExpression":"at(2001-01-01T09:00:00)"`, "", "has completed", 0},
		"never": {`"ScheduleExpression":"cron(0 0 1 1 ? 2001)"`, "", "no occurrence left", 0},
	} {
		s.putSchedule("POST", name, tt.members, target)
		path := "/schedule" + defaultBusQuery + "%2F" + name
		s.awaitText("/console"+path, tt.text)
		var got []string
		for _, found := range item.FindAllStringSubmatch(s.get(path).content(), -1) {
			got = append(got, found[1])
		}
		if len(got) != tt.count || !strings.HasPrefix(strings.Join(got, ","), tt.first) {
			t.Errorf("%s: got %q, want %d occurrences starting with %s", name, got, tt.count, tt.first)
		}
	}
	s.wantPollToFit("/schedule" + defaultBusQuery + "%2Fcron")
	s.get("/schedule" + defaultBusQuery + "%2Fcro").want(404)
}

func TestScheduleAndGroupForms(t *testing.T) {
	s := newSiteWith(t, services.All())
	s.queue("q")
	s.addShip()
	groupForm := s.click(s.click(s.get("/schedules"), "Schedule groups"), "Create group")
	s.submit(groupForm, "Name", "a/b").want(400).pointsAt(t, "Name")
	s.submit(groupForm, "Name", "jobs").want(200)
	group := s.submit(groupForm, "Name", "jobs").want(200, "Schedule group created")
	s.submit(s.get("/schedule-groups/create"), "Name", "jobs").want(409).pointsAt(t, "Name")

	form := s.click(group, "Create schedule").want(200, `<option value="jobs">`)
	valid := []string{"Name", "report", "ScheduleExpression", "rate(1 day)", "Destination", "q", "StartDate", "2100-01-01T01:00:00+01:00"}
	for _, typed := range [][]string{ // the last field is the one to be marked
		{"Name", "a b"},
		{"Name", " "},
		{"GroupName", "absent"},
		{"ScheduleExpression", "daily"},
		{"ScheduleExpressionTimezone", "Berlin"},
		{"EndDate", "tomorrow"},
		{"EndDate", "2099-01-01T00:00:00Z", "StartDate", "2100-01-01T00:00:00Z"},
		{"Destination", "absent"},
		{"TargetType", "bus", "Destination", "default", "Source", ""},
		{"TargetType", "bus", "Destination", "default", "Source", "shop", "DetailType", ""},
		{"TargetType", "function", "Destination", "ship", "Input", "text"},
	} {
		s.submit(form, append(valid, typed...)...).pointsAt(t, typed[len(typed)-2])
	}
	s.submit(form, valid...).want(200)
	schedule := s.submit(form, valid...).want(200, "Schedule created", "Sat 2100-01-02 00:00:00 UTC", "queue q")
	s.submit(s.click(group, "Create schedule"), valid...).want(409).pointsAt(t, "Name")

	confirmGroup := s.click(s.get("/schedule-groups"), "Delete…").want(200, "has 1 schedule.")
	confirm, edit := s.click(schedule, "Delete…"), s.click(schedule, "Edit")
	for range 2 {
		s.submit(confirm).want(200, "Schedule deleted")
	}
	s.submit(edit, "Description", "typed").want(404, "does not exist", `value="typed"`)
	for range 2 {
		s.submit(confirmGroup).want(200, "Schedule group deleted")
	}
	s.get("/schedule-groups").want(200).lacks("Delete…")
}

func TestScheduleEditKeepsOtherMembers(t *testing.T) {
	s := newSiteWith(t, services.All())
	members := `"ScheduleExpression":"rate(1 day)","StartDate":4109788800.123,"KmsKeyArn":"arn:aws:kms:us-east-1:000000000000:key/k",` +
		`"FlexibleTimeWindow":{"Mode":"FLEXIBLE","MaximumWindowInMinutes":5},"Description":"one\ntwo","ActionAfterCompletion":"DELETE"`
	target := `"Arn":"arn:aws:scheduler:::aws-sdk:sqs:sendMessage","Input":"\n{\"QueueUrl\": \"http://localhost/000000000000/q\",\r\n\"MessageBody\":\"hello\"} "`
	s.putSchedule("POST", "orders", members, target)
	edit := s.get("/schedule/edit"+ordersRuleQuery).want(200, "2100-03-27T00:00:00.123Z", `value="arn" selected`)
	s.putSchedule("PUT", "orders", members+`,"ScheduleExpressionTimezone":"Asia/Tokyo"`, target)
	read := func() *page { return s.scheduler("GET", "/schedules/orders", "") }
	before := read()
	s.post("/schedule/disable"+ordersRuleQuery, nil).want(200, "Schedule disabled")
	s.submit(edit, "Description", "onetwo", "ScheduleExpression", "rate(2 days)").want(200, "Schedule updated")
	read().wantSameJSON(before, "1 day", "2 days", "ENABLED", "DISABLED")
	s.post("/schedule/enable"+ordersRuleQuery, nil).want(200, "Schedule enabled")
	read().wantSameJSON(before, "1 day", "2 days")
}

func TestFindingLeadsToTheRedriveOfASchedule(t *testing.T) {
	s := newSiteWith(t, services.All())
	dead := s.queue("dead")
	s.putSchedule("POST", "orders", `"ScheduleExpression":"at(2001-01-01T00:00:00)"`,
		`"Arn":"`+queuePrefix+`late","Input":"marker","DeadLetterConfig":{"Arn":"`+dead.arn+`"}`)
	s.awaitText("/console/findings", "schedule-failed")
	s.get("/schedule"+ordersRuleQuery).want(200, "dead-lettered", "Redrive…")
	s.get(dead.page+"/redrive").want(200, "schedule/redrive?")
	late := s.queue("late")
	s.submit(s.click(s.get("/findings"), "Redrive…")).want(200, "Redrive started")
	s.awaitText("/console"+late.page, "marker")
}
