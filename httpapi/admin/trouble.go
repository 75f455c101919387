package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

const (
	defaultFindings = 100
	// MaxFindings is the largest ?limit= of GET /trouble.
	MaxFindings = 1000
)

// severities maps each value of ?only= to the severities that it selects.
var severities = map[string][]trouble.Severity{
	"":        {trouble.Critical, trouble.Warning, trouble.Advice},
	"trouble": {trouble.Critical, trouble.Warning},
	"advice":  {trouble.Advice},
}

// getTrouble responds with a trouble.Selection. A node that is not ready reports that as a finding. If the query would
// exclude that finding, the node returns an error instead, so that an empty response is not mistaken for good health.
func (s *server) getTrouble(w http.ResponseWriter, r *http.Request) {
	query, err := s.troubleQuery(r)
	if err != nil {
		s.refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	response := func(w http.ResponseWriter, r *http.Request) {
		selection := s.examine(r.FormValue("fresh") == "true").Select(query)
		s.withholdDetails(r, selection.Findings)
		s.respond(w, selection)
	}
	if query.About(trouble.Subject{Type: trouble.NodeSubject}) && r.FormValue("only") != "advice" {
		response(w, r)
		return
	}
	s.whenReady(response)(w, r)
}

func (s *server) troubleQuery(r *http.Request) (q trouble.Query, err error) {
	if q.Limit, err = parseLimit(r, defaultFindings, MaxFindings); err != nil {
		return q, err
	}
	if q.Severities = severities[r.FormValue("only")]; q.Severities == nil {
		return q, fmt.Errorf("invalid only=%q: expected trouble or advice", r.FormValue("only"))
	}
	c, account, prefix := callerOf(r), r.FormValue("account"), r.FormValue("prefix")
	if account != "" && !arns.IsAccountID(account) { // an invalid account would have no findings and so look healthy
		return q, fmt.Errorf("invalid account %q: expected a 12-digit account ID", account)
	}
	queue := r.FormValue("queue")
	unfiltered := c.user == nil && queue == "" && account == "" && prefix == ""
	nodes := unfiltered && r.FormValue("nodes") != "false"
	wholeCluster := nodes || unfiltered && r.FormValue("cluster") == "true"
	ready, _ := s.Node.Ready()
	state := ready || r.FormValue("stale") == "true"
	q.About = func(subject trouble.Subject) bool {
		if subject.Type == trouble.NodeSubject {
			return nodes
		}
		if subject.Type == trouble.ClusterSubject {
			return wholeCluster && state
		}
		if queue != "" && (subject.Type != trouble.QueueSubject || subject.Name != queue) {
			return false
		}
		return state && (account == "" || subject.Account == account) && strings.HasPrefix(subject.Name, prefix) && s.Lists(r, subject)
	}
	q.Site, q.SubscriptionARN = s.site(r), s.redactor(r).arn
	return q, nil
}

// withholdDetails redacts the findings about resources that the caller may list but not read, because a finding's text
// and command can contain attributes and policies.
func (s *server) withholdDetails(r *http.Request, findings []trouble.Finding) {
	for i, f := range findings {
		if err := s.permitDetails(r, f.Subject); err != nil {
			findings[i].Text, findings[i].Command = err.Error(), ""
		}
	}
}

func (s *server) permitDetails(r *http.Request, subject trouble.Subject) error {
	declared, ok := s.resourceTypes[subject.Type]
	switch c := callerOf(r); {
	case c.isOperator(), subject.Type == trouble.NodeSubject, subject.Type == trouble.ClusterSubject: // users never see node or cluster findings
		return nil
	case c.user != nil:
		return s.permitUser(r, c, subject, adminapi.ActionRead)
	case !ok:
		return errUnknownResourceType
	case declared.TokenDenial != "":
		return errors.New(declared.TokenDenial)
	}
	return nil
}

// site returns the URLs at which the caller reaches this node. A caller behind a proxy can set ?admin=.
func (s *server) site(r *http.Request) trouble.Site {
	return trouble.Site{API: s.apiURL(r), Admin: cmp.Or(r.FormValue("admin"), s.adminURL(r))}
}

func (s *server) adminURL(r *http.Request) string {
	public := publicAdminURL(s.Node.Settings())
	if u, err := url.Parse(public); err == nil && public != "" && strings.EqualFold(u.Host, r.Host) {
		return public // includes the path prefix that a proxy has stripped
	}
	own := url.URL{Scheme: "http", Host: r.Host}
	if s.cameByTLS(r) {
		own.Scheme = "https"
	}
	return own.String()
}

func (s *server) apiURL(r *http.Request) string {
	if public := strings.TrimSuffix(s.Node.Settings().PublicURL, "/"); public != "" && !isAmazon(public) {
		return public
	}
	return s.APIURL((&url.URL{Host: r.Host}).Hostname())
}

// isAmazon reports whether a URL has an AWS host name. A cluster may be served under such a name, but only machines
// whose DNS resolver is configured for that can reach it there.
func isAmazon(text string) bool {
	u, err := url.Parse(strings.ToLower(text))
	return err == nil && arns.IsAWSHost(u.Hostname())
}

// Findings implements adminapi.Port. Like the console's overview, it combines the status that each member reports with
// this node's examination of the replicated state.
func (s *server) Findings(ctx context.Context) (findings []trouble.Finding, complete bool) {
	c := newCluster(s.status(), s.Node.Reports(ctx))
	if !c.Self.Ready {
		return nil, false
	}
	findings = slices.Collect(trouble.Examine(trouble.Facts{Now: s.Node.Now(), Nodes: c.nodeFacts()}, nil).Summaries())
	for f := range s.examine(true).Summaries() {
		if f.Subject.Type != trouble.NodeSubject {
			findings = append(findings, f)
		}
	}
	return findings, !slices.ContainsFunc(c.Members, func(m ClusterMember) bool { return m.Status == nil })
}
