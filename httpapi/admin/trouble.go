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

// severities are the values of ?only=.
var severities = map[string][]trouble.Severity{
	"":        {trouble.Critical, trouble.Warning, trouble.Advice},
	"trouble": {trouble.Critical, trouble.Warning},
	"advice":  {trouble.Advice},
}

// getTrouble answers with a trouble.Selection. A node that is not ready says so in a finding;
// whom that would not reach it refuses, lest an empty answer be taken for good news.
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
	if account != "" && !arns.IsAccountID(account) { // it would have no findings, which reads as good news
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

// withholdDetails blanks what a caller may list but not read: texts and commands hold attributes and policies.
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
	case c.isOperator(), subject.Type == trouble.NodeSubject, subject.Type == trouble.ClusterSubject: // never listed for users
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

// site is where the caller reaches this node. ?admin= tells it for one behind a proxy.
func (s *server) site(r *http.Request) trouble.Site {
	return trouble.Site{API: s.apiURL(r), Admin: cmp.Or(r.FormValue("admin"), s.adminURL(r))}
}

func (s *server) adminURL(r *http.Request) string {
	public := publicAdminURL(s.Node.Settings())
	if u, err := url.Parse(public); err == nil && public != "" && strings.EqualFold(u.Host, r.Host) {
		return public // with the prefix that a proxy has taken off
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

// isAmazon reports whether a URL has a name of AWS. A cluster may stand in under one, but
// only for machines whose resolver says so.
func isAmazon(text string) bool {
	u, err := url.Parse(strings.ToLower(text))
	return err == nil && arns.IsAWSHost(u.Hostname())
}

// Findings implements adminapi.Port. Like the console's overview, it combines what the members say
// of themselves with this node's examination of the state.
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
