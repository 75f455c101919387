package cluster

import (
	"cmp"
	"fmt"
	"slices"
)

// proposeAlone is like propose, for a cluster that one node bootstraps by itself (--founder). The other nodes need not
// respond, but any sign of an existing cluster prevents the bootstrap. found is the obstacle that askAll returned.
func (f *bootstrapper) proposeAlone(mine standing, responses []standing, found string) (obstacle string, err error) {
	knowsCluster := func(s standing) bool { return s.Stage != stageEmpty || s.Claim != "" }
	switch {
	case knowsCluster(mine) || slices.ContainsFunc(responses, knowsCluster):
		return cmp.Or(found, "the other nodes are bootstrapping a cluster"), nil
	case mine.Name != f.founder:
		return fmt.Sprintf("%s is the bootstrap node (--founder); %s", f.founder, noMemberAdvice(f.self)), nil
	}
	return f.propose(mine, nil)
}
