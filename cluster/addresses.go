package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
)

// target returns the peer address at which to call the named member.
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

// others returns the peer addresses of all other members, including non-voters, sorted by name.
func (m *members) others() (targets []peer.Target) {
	for _, s := range m.roster().without(m.self.Name) {
		targets = append(targets, m.locate(s))
	}
	return targets
}

// locate returns the address at which a member last responded, or else its address in --cluster or Raft's
// configuration.
func (m *members) locate(s seat) peer.Target {
	m.mu.Lock()
	defer m.mu.Unlock()
	told, _ := m.told.named(s.Name)
	return peer.Target{Name: s.Name, Address: cmp.Or(m.found[s.Name], told.Address, s.Address)}
}

// elsewhere returns other addresses to try for a member that does not respond at tried. A wrong address is harmless,
// because the node that responds must prove its name, cluster ID and Raft ID.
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

// foundAt records the address at which a member responded.
func (m *members) foundAt(t peer.Target) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.found[t.Name] = t.Address
}

// suggest records another address to try for a member, given by an operator or by that member as the leader.
func (m *members) suggest(t peer.Target) {
	if _, ok := m.roster().named(t.Name); !ok {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.suggested[t.Name] = t.Address
}

// addressBook makes Raft dial each member at the address where it last responded to a ping.
type addressBook struct{ members *members }

// ServerAddr implements raft.ServerAddressProvider.
func (b addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	target, err := b.members.target(nameOf(id))
	return target.RaftAddress(), err
}
