package admin_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// lamps is a fake service with a broken lamp in each account. It deliberately does not declare its type "bulb".
func lamps(port adminapi.Port) adminapi.Part {
	list := func(w http.ResponseWriter, r *http.Request) {
		port.Respond(w, slices.DeleteFunc([]string{own, other}, func(account string) bool { return !port.Sees(r, account) }))
	}
	dim := func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Level int }
		switch err := port.Decode(r, &in); {
		case err != nil:
			port.Fail(w, err)
		case in.Level > 9:
			port.Reject(w, http.StatusConflict, "too bright")
		default:
			port.Respond(w, in)
		}
	}
	problem := func(kind string, severity trouble.Severity, of trouble.SubjectType, account string) trouble.Problem {
		return trouble.Problem{
			Kind: kind, Severity: severity, Subject: trouble.Subject{Type: of, Account: account, Name: "hall"},
			Describe: func(site trouble.Site) (string, string) { return "It is dark.", "switch " + site.Admin },
		}
	}
	count := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "holdfast_lamps"}, func() float64 { return 2 })
	return adminapi.Part{
		Routes: []adminapi.Route{
			adminapi.NewRoute("GET /lamps", "ListLamps", adminapi.Readers(adminapi.QueryAccount), port.WhenReady(list)),
			adminapi.NewRoute("POST /lamps/{account}/{name}", "DimLamp", adminapi.Admins(adminapi.PathResource("lamp")), dim),
			{Pattern: "GET /no-rule", Handler: list},
			adminapi.NewRoute("GET /wrong-target/{account}", "WrongTarget", adminapi.Readers(adminapi.QueryAccount), list),
			adminapi.NewRoute("GET /bulbs/{account}/{name}", "GetBulb", adminapi.Readers(adminapi.PathResource("bulb")), list),
		},
		Resources: []adminapi.ResourceType{{
			Type: "lamp", Metric: "holdfast_lamp_findings", MetricHelp: "Active problems found on a lamp.",
			Lookup: func(account, name string) *policy.Resource {
				return &policy.Resource{ARN: "arn:aws:lamps:us-east-1:" + account + ":" + name, Account: account}
			},
		}},
		Collect: func(out chan<- prometheus.Metric, _ adminapi.Scrape) { count.Collect(out) },
		Facts: func(facts *trouble.Facts) {
			facts.Problems = append(facts.Problems, problem("worn", trouble.Warning, "bulb", own),
				problem("broken", trouble.Critical, "lamp", own), problem("broken", trouble.Critical, "lamp", other))
		},
	}
}

// newLampPort returns a port on which the user "steward" is denied every action on the lamp "hall".
func newLampPort(t *testing.T) *port {
	p := newPort(t)
	p.topics, p.services = nil, []adminapi.Service{admin.SQS, admin.SNS, admin.IAM, lamps}
	p.commit(iam.PutUserPolicy{
		Account: own, User: "steward", Policy: "hall", Document: `{"Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:lamps:*:*:hall"}}`,
	})
	return p
}

func TestRoutesOfAnAddedService(t *testing.T) {
	p := newLampPort(t)
	const dim = "POST /lamps/" + own + "/hall "
	for _, tt := range []struct {
		who, line string
		status    int
		body      string
	}{
		{"nobody", "GET /lamps", 401, ""},
		{"hft_read", "GET /lamps", 200, `["` + own + `","` + other + `"]`},
		{"stranger", "GET /lamps", 200, `["` + other + `"]`},
		{"boss", dim + `{"Level":3}`, 200, `{"Level":3}`},
		{"boss", dim + `{"Level":10}`, 409, `{"error":"too bright"}`},
		{"boss", dim + `{"Colour":1}`, 400, "invalid request body"},
		{"boss", dim + strings.Repeat(" ", 1<<20+1), 413, ""},
		{"reader", dim, 403, "holdfast:Admin"},
		{"stranger", dim, 403, "only its own account"},
		{"steward", dim, 403, "arn:aws:lamps:us-east-1:" + own + ":hall"},
		{"steward", "POST /lamps/" + own + "/porch", 200, ""},
		{"root", "GET /no-rule", 200, ""},
		{"boss", "GET /no-rule", 403, ""},
		{"hft_read", "GET /no-rule", 403, ""},
		{"boss", "GET /wrong-target/" + own, 200, ""},
		{"boss", "GET /wrong-target/" + other, 403, "only its own account"},
		{"boss", "GET /bulbs/" + own + "/hall", 403, "no service declares"},
	} {
		if got := p.want(tt.status, tt.who, tt.line); !strings.Contains(got, tt.body) {
			t.Errorf("%s %.60s: got %s, want %s", tt.who, tt.line, got, tt.body)
		}
	}
	p.want(415, "boss", dim, "Content-Type: text/plain")
	p.obstacles = []string{"catching up"}
	p.want(503, "root", "GET /lamps")

	var log bytes.Buffer
	p.audit = audit.New(&log, audit.Config{})
	p.want(200, "boss", dim)
	if err := p.audit.Close(t.Context()); err != nil || !strings.Contains(log.String(), `"DimLamp"`) || !strings.Contains(log.String(), `"hall"`) {
		t.Errorf("got audit log %s, %v, want DimLamp on hall", &log, err)
	}
}

func TestFindingsOfAnAddedService(t *testing.T) {
	p := newLampPort(t)
	p.queues = []sqs.QueueCensus{{Queue: sqs.QueueKey{Account: own, Name: "q"}, Damaged: true}}
	for who, want := range map[string]string{
		"root":     "damaged broken broken worn",
		"hft_read": "damaged broken broken (worn)",
		"reader":   "damaged broken (worn)",
		"steward":  "damaged (worn)",
		"stranger": "broken",
	} {
		var found trouble.Selection
		if err := json.Unmarshal([]byte(p.want(200, who, "GET /trouble?nodes=false&only=trouble")), &found); err != nil {
			t.Fatal(err)
		}
		var got []string // findings whose details are withheld appear in parentheses
		for _, f := range found.Findings {
			if f.Command == "" && f.Text != "It is dark." {
				f.Kind = "(" + f.Kind + ")"
			}
			got = append(got, f.Kind)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", who, got, want)
		}
	}
}

func TestMetricsOfAnAddedService(t *testing.T) {
	p := newLampPort(t)
	config, response := p.config(), httptest.NewRecorder()
	config.MetricsQueues = 1
	admin.New(config).ServeHTTP(response, p.request("hft_metrics", "GET /metrics"))
	for _, want := range []string{
		"holdfast_lamps 2",
		`holdfast_lamp_findings{account="` + own + `",kind="broken",lamp="hall"} 1`,
		`holdfast_lamp_findings{account="",kind="broken",lamp="~other"} 1`,
	} {
		if !strings.Contains(response.Body.String(), "\n"+want+"\n") {
			t.Errorf("got no line %s", want)
		}
	}
}

func TestPortServesOnlyTheListedServices(t *testing.T) {
	p := newLampPort(t)
	p.services = []adminapi.Service{lamps}
	for _, path := range []string{"/queues", "/topics", "/accounts"} {
		p.want(404, "root", "GET "+path)
	}
	if got := p.want(200, "root", "GET /metrics"); strings.Contains(got, "holdfast_sqs_") || strings.Contains(got, "holdfast_sns_running") {
		t.Errorf("got metrics of SQS or SNS:\n%s", holdfastLines(got))
	}
}

func TestResourceTypeCannotBeDeclaredTwice(t *testing.T) {
	p := newPort(t)
	p.services = []adminapi.Service{admin.SQS, func(port adminapi.Port) adminapi.Part { return adminapi.Part{Resources: admin.SQS(port).Resources} }}
	defer func() {
		if recover() == nil {
			t.Error("got no panic")
		}
	}()
	admin.New(p.config())
}
