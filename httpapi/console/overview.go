package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/trouble"
)

const (
	overviewEvery    = 5 * time.Second
	overviewFindings = 25
)

// overview is the template data for overview.html.
type overview struct {
	Cluster    *admin.Cluster // nil for an IAM user, who sees only their own account
	Outage     *outage
	Ready      bool
	Unexamined string // why resources could not be examined

	Findings []findingRow
	Unlisted int
	Severity trouble.Severity  // highest severity of any finding; empty if there are none
	subjects []trouble.Subject // distinct subjects of the listed findings, most severe first
	Advice   int

	Busiest    []admin.Queue
	Tasks      []admin.RunningTask
	NoQueues   bool
	FirstQueue string // CLI command that creates a first queue
	Create     action

	History        *charts
	queues, topics int // counted only when Cluster is nil

	cells map[string]string
}

// overviewPage shows the same findings as the end of `holdfast status`: those about all nodes, and those about
// resources as this node sees them.
func overviewPage(v *request) error {
	o := &overview{
		Ready:      len(v.session.NotReady) == 0,
		FirstQueue: trouble.CommandLine("aws", "--endpoint-url", v.session.APIURL, "--region", v.session.Region, "sqs", "create-queue", "--queue-name", "hello"),
	}
	o.Create = queueCreation.button(v)
	var findings []trouble.Finding
	if v.seesCluster() {
		if err := v.get("/cluster", &o.Cluster); err != nil {
			return err
		}
		findings, o.Outage = o.Cluster.Findings, outageOf(o.Cluster.Self.Members)
	}
	found, err := o.readQueues(v)
	if o.Cluster != nil && statusOf(err) == http.StatusServiceUnavailable {
		o.Unexamined = err.Error()
	} else if err != nil {
		return err
	}
	o.Unlisted, o.Advice = found.More, found.Counts[trouble.Advice]
	findings = append(findings, found.Findings...)
	trouble.Sort(findings)
	o.list(v.findingRows(findings))

	values := o.live()
	o.cells = values.Cells
	title := "Overview"
	if n := len(o.Findings) + o.Unlisted; n > 0 {
		title = plural(n, "finding")
	}
	return v.render(view{
		Template: "overview.html", Title: title, Section: "overview", Data: o, Every: overviewEvery, Live: func() live { return values },
	})
}

func (o *overview) readQueues(v *request) (found trouble.Selection, err error) {
	if err := v.get(fmt.Sprintf("/trouble?only=trouble&nodes=false&cluster=true&limit=%d", overviewFindings), &found); err != nil {
		return found, err
	}
	if err := v.get("/queues?limit=5&only=busy&sort=sent&order=desc", &o.Busiest); err != nil {
		return found, err
	}
	if len(o.Busiest) == 0 {
		total, _, err := v.getPage("/queues?limit=1", nil)
		if err != nil {
			return found, err
		}
		o.NoQueues = total == 0
	}
	return found, cmp.Or(o.readTotals(v), v.get("/tasks", &o.Tasks))
}

// readTotals loads the charts. For a user who cannot see the cluster status, it also counts queues and topics.
func (o *overview) readTotals(v *request) (err error) {
	if o.Cluster != nil && v.polled() {
		return nil
	}
	if o.History, err = v.history(""); err != nil || o.Cluster != nil {
		return err
	}
	if o.queues, _, err = v.getPage("/queues?limit=1", nil); err != nil {
		return err
	}
	o.topics, _, err = v.getPage("/topics?limit=1", nil)
	return err
}

func (o *overview) list(findings []findingRow) {
	seen := map[trouble.Subject]int{}
	for _, f := range findings {
		if seen[f.Subject]++; seen[f.Subject] == 1 {
			o.subjects = append(o.subjects, f.Subject)
		}
		f.Key = fmt.Sprintf("%s %s %d", f.Subject, f.Kind, seen[f.Subject])
		o.Findings = append(o.Findings, f)
	}
	if len(findings) > 0 {
		o.Severity = findings[0].Severity
	}
}

// Troubled counts the subjects of one type that have findings.
func (o *overview) Troubled(of trouble.SubjectType) (n int) {
	for _, s := range o.subjects {
		if s.Type == of {
			n++
		}
	}
	return n
}

// Affected says what has findings, most severe first: "2 rules, 1 queue and the cluster". A type's name serves as its
// noun, so that the types of any service are covered.
func (o *overview) Affected() string {
	var parts []string
	for _, s := range o.subjects {
		part := plural(o.Troubled(s.Type), subjectNoun(s.Type))
		if s.Type == trouble.ClusterSubject {
			part = "the cluster"
		}
		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	if last := len(parts) - 1; last > 0 {
		return strings.Join(parts[:last], ", ") + " and " + parts[last]
	}
	return strings.Join(parts, "")
}

func subjectNoun(of trouble.SubjectType) string { return strings.ReplaceAll(string(of), "-", " ") }

// VerdictKey returns a key that changes when the summary sentence or the prompt to create a first queue would change,
// even if the findings stay the same.
func (o *overview) VerdictKey() string {
	return fmt.Sprint("verdict ", o.Ready, o.Unexamined != "", o.Unlisted > 0, o.Advice > 0, o.NoQueues)
}

func (o *overview) live() live {
	l := live{
		Rows:  []string{o.VerdictKey()},
		Cells: map[string]string{"unlisted": number(o.Unlisted), "advice": plural(o.Advice, "recommendation")},
	}
	for _, f := range o.Findings {
		l.add(f.Key, map[string]string{"text": f.Text, "age": f.Age})
	}
	for _, t := range o.Tasks {
		l.add(t.TaskID, map[string]string{"moved": number(t.Moved), "status": t.Status})
	}
	for _, q := range o.Busiest {
		l.add(q.Account+"/"+q.Name, map[string]string{
			"sent": rate(q.SentPerSecond), "received": rate(q.ReceivedPerSecond),
			"visible": number(q.Visible), "in-flight": number(q.InFlight), "delayed": number(q.Delayed), "oldest": oldestAge(&q),
		})
	}
	if o.Outage != nil {
		l.Cells["outage"] = age(o.Outage.LastsMS)
	}
	if c := o.Cluster; c != nil {
		ready := slices.DeleteFunc(slices.Clone(c.Members), func(m admin.ClusterMember) bool { return !m.Ready })
		l.Cells["members"] = fmt.Sprintf("%d / %d", len(ready), len(c.Members))
		t := c.Self.Totals
		for key, n := range map[string]int{
			"queues": t.Queues, "visible": t.Visible, "in-flight": t.InFlight, "delayed": t.Delayed, "topics": t.Topics, "jobs": t.JobsWaiting,
		} {
			l.Cells[key] = number(n)
		}
	} else {
		l.Cells["queues"], l.Cells["topics"] = number(o.queues), number(o.topics)
		l.Cells["visible"], l.Cells["in-flight"] = o.History.latest("visible"), o.History.latest("in_flight")
	}
	return l
}

// Cell returns the live (polled) value with the given key.
func (o *overview) Cell(key ...string) liveCell { return cellOf(o.cells, key...) }
