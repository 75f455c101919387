// Package cloudwatchadmin exposes alarms to operators through admin API routes, a Prometheus metric and findings. It
// also supplies the CloudWatch metric Findings, which lets an alarm watch all other findings.
//
// Alarms are replicated, so any node reads them locally.
package cloudwatchadmin

import (
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

// AlarmSubject is the subject type of findings about an alarm.
const AlarmSubject trouble.SubjectType = "alarm"

var alarmsMetric = prometheus.NewDesc("holdfast_cloudwatch_alarms",
	"CloudWatch alarms by state: OK, ALARM or INSUFFICIENT_DATA. Only the leader reports this metric.", []string{"state"}, nil)

type service struct {
	node *cluster.Node
	port adminapi.Port
}

// New returns CloudWatch's part of the admin API. FindingsSource must be among the node's metric sources.
func New(node *cluster.Node, port adminapi.Port) adminapi.Part {
	s := &service{node, port}
	return adminapi.Part{
		// The alarm name is a query parameter, because a name such as ".." cannot be passed in a URL path.
		Routes: []adminapi.Route{
			adminapi.NewRoute("GET /alarms", "ListAlarms", adminapi.Readers(adminapi.QueryAccount), port.WhenReady(s.listAlarms)),
			adminapi.NewRoute("GET /alarm", "GetAlarm", adminapi.Readers(queryAlarm), port.WhenReady(s.getAlarm)),
		},
		Resources: []adminapi.ResourceType{{Type: AlarmSubject, Lookup: s.lookup}},
		FindARN:   s.findAlarm,
		Collect:   s.collect,
		Facts:     s.addProblems,
		Flow:      s.addFlow,
		Denied:    s.wouldBeDenied,
		Start:     func() { node.SetMetricReader(findingsSchema.Name, (&findingsReader{service: s}).read) },
	}
}

// alarms returns all alarms, sorted by account and name.
func (s *service) alarms() (all []*cloudwatch.Alarm) {
	s.node.View(func(v raftfsm.View) { all = cloudwatch.Alarms(v) })
	return all
}

func queryKey(r *http.Request) cloudwatch.Key {
	return cloudwatch.Key{Account: r.FormValue("account"), Name: r.FormValue("name")}
}

func queryAlarm(r *http.Request, _ string) adminapi.Target { return subjectOf(queryKey(r)) }

func subjectOf(k cloudwatch.Key) trouble.Subject {
	return trouble.Subject{Type: AlarmSubject, Account: k.Account, Name: k.Name}
}

func (s *service) lookup(account, name string) *policy.Resource {
	return s.node.Resource(raftfsm.KeyOf(cloudwatch.Key{Account: account, Name: name}.ResourceID())).Parsed()
}

func (s *service) findAlarm(text string) *policy.Resource {
	arn, _ := arns.Parse(text)
	key := cloudwatch.Key{Account: arn.Account, Name: strings.TrimPrefix(arn.Resource, "alarm:")}
	if key.ARN(s.node.Settings().ARNs()) != text {
		return nil
	}
	return s.lookup(key.Account, key.Name)
}

func (s *service) collect(out chan<- prometheus.Metric, scrape adminapi.Scrape) {
	if scrape.Leader {
		for state, n := range countByState(s.alarms()) {
			out <- prometheus.MustNewConstMetric(alarmsMetric, prometheus.GaugeValue, float64(n), string(state))
		}
	}
}

// countByState returns the number of alarms in each state, including states with no alarms.
func countByState(alarms []*cloudwatch.Alarm) map[cloudwatch.StateValue]int {
	counts := map[cloudwatch.StateValue]int{cloudwatch.StateOK: 0, cloudwatch.StateAlarm: 0, cloudwatch.StateInsufficientData: 0}
	for _, a := range alarms {
		counts[a.Status.Value]++
	}
	return counts
}
