package console_test

import (
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
)

// twoMembers is a node that reports an encrypted directory, and a second member.
type twoMembers struct {
	*cluster.Node
	other cluster.MemberStatus
}

func (n twoMembers) Status() cluster.Status {
	s := n.Node.Status()
	s.Members[0].Encrypted = true
	s.Members = append(s.Members, n.other)
	return s
}

func TestQueueCountsAsEncryptedOnlyIfAllMembersAre(t *testing.T) {
	for _, tt := range []struct {
		other     cluster.MemberStatus
		encrypted bool
	}{
		{cluster.MemberStatus{Name: "n2", Up: true, Encrypted: true}, true},
		{cluster.MemberStatus{Name: "n2", Up: true}, false},
		{cluster.MemberStatus{Name: "n2"}, false}, // n2 has never responded
	} {
		s := newSite(t, func(c *admin.Config, _ *console.Config) { c.Node = twoMembers{c.Node.(*cluster.Node), tt.other} })
		on, off, kms := s.queue("on"), s.queue("off", "SqsManagedSseEnabled", "false"), s.queue("kms", "KmsMasterKeyId", "key")
		s.sns("CreateTopic", "Name", "news", "Attributes.entry.1.key", "KmsMasterKeyId", "Attributes.entry.1.value", "key")
		const advice = "messages are not encrypted on all nodes"
		if tt.encrypted {
			s.get(on.page).want(200).lacks("effective value")
			s.get(off.page).want(200, "effective value: true")
			s.get(kms.page).want(200).lacks(advice)
			s.get(newsPath).want(200).lacks(advice)
		} else {
			s.get(on.page).want(200, "effective value: false")
			s.get(off.page).want(200).lacks("effective value")
			s.get(kms.page).want(200, advice)
			s.get(newsPath).want(200, advice)
		}
	}
}
