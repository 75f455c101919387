package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

// target is where a member is called.
func (m *members) target(name string) (peer.Target, error) {
	if name == m.self.Name {
		return m.self, nil
	}
	s, ok := m.roster().named(name)
	if !ok {
		return peer.Target{}, fmt.Errorf("find member %q: the cluster has no member with that name", name)
	}
	return m.locate(s), nil
}

// others are the other members, voters or not, where they are called; by name.
func (m *members) others() (targets []peer.Target) {
	for _, s := range m.roster().without(m.self.Name) {
		targets = append(targets, m.locate(s))
	}
	return targets
}

// locate is where a member has answered last. Before it has, --cluster is asked first.
func (m *members) locate(s seat) peer.Target {
	m.mu.Lock()
	defer m.mu.Unlock()
	told, _ := m.told.named(s.Name)
	return peer.Target{Name: s.Name, Address: cmp.Or(m.found[s.Name], told.Address, s.Address)}
}

// elsewhere is where to look for a member that does not answer at tried. No address is trusted:
// whoever answers there proves its name, its cluster and its raft id.
func (m *members) elsewhere(tried peer.Target) (targets []peer.Target) {
	s, _ := m.roster().named(tried.Name)
	told, _ := m.told.named(tried.Name)
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, address := range []string{s.Address, m.suggested[tried.Name], told.Address} {
		if t := (peer.Target{Name: tried.Name, Address: address}); address != "" && t != tried && !slices.Contains(targets, t) {
			targets = append(targets, t)
		}
	}
	return targets
}

// foundAt notes where a member has answered.
func (m *members) foundAt(t peer.Target) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.found[t.Name] = t.Address
}

// suggest notes where a member is by the word of an operator, or by its own as the leader.
func (m *members) suggest(t peer.Target) {
	if _, ok := m.roster().named(t.Name); !ok {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.suggested[t.Name] = t.Address
}

// addressBook has raft dial members where the pings find them.
type addressBook struct{ members *members }

// ServerAddr implements raft.ServerAddressProvider.
func (b addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	target, err := b.members.target(nameOf(id))
	return target.RaftAddress(), err
}
