package admin_test

import (
	"testing"

	"holdfast.internal/cluster"
)

func TestSeveralMembersNeedPublicURL(t *testing.T) {
	for _, tt := range []struct {
		members     int
		public      string
		query       string
		wantSubject string
		want        int
	}{
		{3, "", "", "", 0}, // the query that the "doctor queues" command sends
		{3, "", "&cluster=true", "c1", 1},
		{3, "", "&cluster=true&account=" + own, "", 0},
		{3, "", "&cluster=true&prefix=c", "", 0},
		{3, "https://mq.example", "&cluster=true", "", 0},
		{1, "", "&cluster=true", "", 0},
	} {
		p := newPort(t)
		p.queues, p.status.Members, p.settings.PublicURL = nil, make([]cluster.MemberStatus, tt.members), tt.public
		for _, f := range p.wantFindings("root", "?nodes=false"+tt.query, tt.wantSubject, tt.want) {
			if f.Kind != "no-public-url" {
				t.Errorf("got %+v", f)
			}
		}
	}
}
