package cluster

import (
	"cmp"
	"fmt"
	"slices"
)

// proposeAlone is propose where one node founds the cluster by itself. The others need not
// answer, but any sign of a cluster stops it. found is what askAll had to say of the answers.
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
