package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/cluster"
)

func TestMembersWithoutACommonMasterKeyHaveAFinding(t *testing.T) {
	for want, members := range map[string][][]string{
		"":                             {{"b", "a"}, {"a"}, nil},
		"n1 has a; n2 has a; n3 has b": {{"a"}, {"a"}, {"b"}},
		"n1 has a; n3 has c and b":     {{"a"}, {"b", "a"}, {"c", "b"}},
	} {
		p := newPort(t)
		for i, keys := range members {
			p.status.MasterKeys = append(p.status.MasterKeys, cluster.MemberKeys{Name: fmt.Sprint("n", i+1), Loaded: keys})
		}
		got := p.want(200, "root", "GET /trouble")
		if strings.Contains(got, "master-keys-differ") != (want != "") || want != "" && !strings.Contains(got, "in common: "+want+".") {
			t.Errorf("%q: got %s, want %q", members, got, want)
		}
	}
}

func TestMemberWithoutAMasterKeyHasAFindingIfSecretsAreEncrypted(t *testing.T) {
	p := newPort(t)
	p.status.Secrets.SealedUnder = "a"
	p.status.MasterKeys = []cluster.MemberKeys{{Name: "n1", Loaded: []string{"a"}}, {Name: "s1"}}
	if got := p.want(200, "root", "GET /trouble"); !strings.Contains(got, "in common: n1 has a; s1 has none.") {
		t.Errorf("got %s, want master-keys-differ", got)
	}
}
