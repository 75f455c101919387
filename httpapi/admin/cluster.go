package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// surveyLife is how long the status reports collected from the members are cached for GET /cluster.
const surveyLife = time.Second

// Cluster is the response to GET /cluster: the status of all members, as collected by this node.
type Cluster struct {
	Self     Status            `json:"self"`
	Members  []ClusterMember   `json:"members"`
	Restart  Restart           `json:"restart"`
	Findings []trouble.Finding `json:"findings"` // problems found on all nodes that responded
}

// ClusterMember combines this node's view of a member with the status that the member itself reports.
type ClusterMember struct {
	Member
	Ready  bool    `json:"ready"`
	Status *Status `json:"status"` // null if the member is down or runs an older release
}

// Restart reports whether it is safe to stop any single member now.
type Restart struct {
	Safe   bool   `json:"safe"`
	Reason string `json:"reason"`
}

// survey caches the latest status collected from all members. mu also ensures that only one collection runs at a time.
type survey struct {
	mu      sync.Mutex
	cluster Cluster
	report  *trouble.Report
	at      sqs.Time
}

func (s *server) getCluster(w http.ResponseWriter, r *http.Request) {
	c, report := s.surveyMembers(context.WithoutCancel(r.Context())) // the result is shared with other requests
	c.Findings = report.Select(trouble.Query{
		About: func(trouble.Subject) bool { return true }, Severities: severities["trouble"], Limit: MaxFindings, Site: s.site(r),
	}).Findings
	s.respond(w, c)
}

func (s *server) surveyMembers(ctx context.Context) (Cluster, *trouble.Report) {
	v := &s.survey
	v.mu.Lock()
	defer v.mu.Unlock()
	if ready, _ := s.Node.Ready(); v.report != nil && ready == v.cluster.Self.Ready && s.Node.Now().Sub(v.at).Abs() < surveyLife {
		return v.cluster, v.report
	}
	reports := s.Node.Reports(ctx)
	v.cluster, v.at = newCluster(s.status(), reports), s.Node.Now()
	v.report = trouble.Examine(trouble.Facts{Now: v.at, Nodes: v.cluster.nodeFacts()}, v.report)
	return v.cluster, v.report
}

// nodeFacts returns the input for problem detection: the facts about this node and every member that is up.
func (c *Cluster) nodeFacts() []trouble.Node {
	nodes := []trouble.Node{c.Self.Facts()}
	for _, m := range c.Members {
		switch {
		case m.Name == c.Self.Node:
		case m.Status != nil:
			nodes = append(nodes, m.Status.Facts())
		case m.Up:
			nodes = append(nodes, trouble.Node{Name: m.Name, Ready: m.Ready, Reasons: []string{"run holdfast status on that node for the reason"}})
		}
	}
	return nodes
}

// report returns the body of this node's cluster.Report: its Status as JSON.
func (s *server) report() []byte {
	body, _ := json.Marshal(s.status()) // on error, the other members show this node without a status
	return body
}

func newCluster(self Status, reports []cluster.Report) Cluster {
	members := each(self.Members, func(seen Member) ClusterMember {
		m := ClusterMember{Member: seen}
		if m.Name == self.Node {
			m.Ready, m.Status = self.Ready, &self
		} else if i := slices.IndexFunc(reports, func(r cluster.Report) bool { return r.Name == m.Name }); i >= 0 {
			m.Ready = m.Up && reports[i].Ready
			var said Status
			if json.Unmarshal(reports[i].Body, &said) == nil {
				m.Status = &said
			}
		}
		return m
	})
	return Cluster{Self: self, Members: members, Restart: judgeRestart(members)}
}

// judgeRestart decides whether a member can be restarted safely. It requires every voter to be ready, which is stricter
// than a drain: a drain only requires a ready quorum without the draining node.
func judgeRestart(members []ClusterMember) Restart {
	voters := 0
	var obstacles []string
	for _, m := range members {
		if m.Suffrage != "voter" {
			continue
		}
		voters++
		if !m.Up {
			obstacles = append(obstacles, m.Name+" is down")
		} else if !m.Ready {
			obstacles = append(obstacles, m.Name+" is not ready")
		}
	}
	majority := voters/2 + 1
	switch {
	case voters == 0:
		return Restart{Reason: "this node has not joined a cluster yet"}
	case len(obstacles) > 0:
		return Restart{Reason: fmt.Sprintf("a quorum needs %d of %d voters, and %s", majority, voters, strings.Join(obstacles, ", "))}
	case voters == majority:
		return Restart{Reason: "the cluster has fewer than three voters, so it is unavailable while a node restarts"}
	}
	return Restart{Safe: true, Reason: fmt.Sprintf("all %d voters are ready, and a quorum needs %d", voters, majority)}
}
