package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

const (
	// formEvery is how often a node without a cluster asks the others.
	formEvery = 250 * time.Millisecond

	// formTimeout is how long one of them may take over the answer.
	formTimeout = time.Second

	// formGrace is how long a cluster may take to form before what it waits for becomes
	// a warning: nodes that are started together do not come up at once.
	formGrace = 5 * time.Second

	// formRemind is how often it is logged what a node waits for.
	formRemind = time.Minute
)

// bootstrapper turns blank nodes into a cluster, once. A cluster forms only when
// every member is reachable, blank, and has promised: written down, the id that
// the node of the lowest name minted and the raft ids of all. So nodes that lost
// their data cannot form an empty one while another still has it, whatever their
// command lines say.
//
//	blank ──promise──► promised ──bootstrap──► member
//
// A promise is for good: a node leaves it only as a member of that very cluster,
// when it has seen that all others have promised, or that one is a member. Each
// step is on disk before anybody hears of it, so a node may stop at any time and
// goes on where it was. A blank node that a cluster has added enters it without a
// promise (joining.go). A sole founder needs only its own (bootstrap_node.go).
type bootstrapper struct {
	self      peer.Target
	others    []peer.Target // of --cluster, by name
	founder   string        // see Config.Founder
	encrypted bool          // the data directory
	call      func(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error)
	write     func(store.Identity) error
	bootstrap func([]raft.Server) error
	log       *slog.Logger
	elapsed   func() time.Duration

	members    func() []peer.Target // the others, once the node is a member
	membership func() membership
	enforcedAt func() uint64
	peerAccess *peerAccess
	listened   bool // run has waited for listenFor

	mu       sync.Mutex
	identity store.Identity
	obstacle string // what the node waits for
	broken   error  // a promise could not be written down
	// strangers are the names of nodes that asked to be of the cluster and are no members.
	strangers []string
	// claim says that a cluster takes this node for a member, and holds until a time by elapsed.
	claim        string
	claimedUntil time.Duration

	formed chan struct{} // closed when the node is a member
}

// stage is how far a node is in the formation of its cluster.
type stage string

const (
	stageEmpty stage = "blank"
	promised   stage = "promised"
	member     stage = "member"
)

// standing is what a node tells others of its formation.
type standing struct {
	Stage     stage           `json:"stage"`
	Name      string          `json:"name"`
	RaftID    string          `json:"raft_id"`
	ClusterID string          `json:"cluster_id,omitempty"`
	Members   []string        `json:"members"` // NAME=HOST:PORT, by name; of --cluster until it is a member
	Founders  []store.Founder `json:"founders,omitempty"`

	Supports   uint32     `json:"supports,omitempty"` // the newest state version that its program knows
	Membership membership `json:"membership,omitzero"`
	Claim      string     `json:"claim,omitempty"`       // see formation.claim
	Encrypted  bool       `json:"encrypted,omitempty"`   // its data directory
	EnforcedAt uint64     `json:"enforced_at,omitempty"` // see peerAccess
}

// bootstrapRequest asks a node for its standing, after it has made the promise if
// there is one to make.
type bootstrapRequest struct {
	From    standing `json:"from"`
	Promise *promise `json:"promise,omitempty"`
}

// promise is to be of a cluster with these founders, and of no other.
type promise struct {
	ClusterID string          `json:"cluster_id"`
	Founders  []store.Founder `json:"founders"` // by name
}

// stageOf is how far a node with this identity is.
func stageOf(id store.Identity) stage {
	switch {
	case id.ClusterID == "":
		return stageEmpty
	case id.Forming:
		return promised
	}
	return member
}

var errDataGone = fmt.Errorf("%w: %s says that the node is a member, but its log and snapshots are missing", store.ErrIdentity, store.IdentityFile)

// resume continues the formation of a node where it stopped. bootstrapped tells
// that the node's log or snapshot names its members.
func (f *bootstrapper) resume(bootstrapped bool) error {
	f.formed, f.obstacle = make(chan struct{}), "looking for the other nodes"
	switch stage := stageOf(f.identity); {
	case stage == member && !bootstrapped && !f.identity.Joining:
		return fmt.Errorf("%w; %s", errDataGone, lostDataAdvice(f.self))
	case stage == stageEmpty && bootstrapped:
		return fmt.Errorf("%w: the directory contains data, but %s has no cluster ID", store.ErrIdentity, store.IdentityFile)
	case stage == promised && bootstrapped:
		return f.settle()
	case stage == member:
		close(f.formed)
	}
	return nil
}

// clusterID is that of the node's cluster; empty until the node is a member.
func (f *bootstrapper) clusterID() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stageOf(f.identity) != member {
		return ""
	}
	return f.identity.ClusterID
}

// waitsFor is why the node is not a member yet; empty if it is.
func (f *bootstrapper) waitsFor() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stageOf(f.identity) == member {
		return ""
	}
	return "no cluster yet: " + f.obstacle
}

// run asks the others until the node is a member or ctx is done.
func (f *bootstrapper) run(ctx context.Context) error {
	ticker := time.NewTicker(formEvery)
	defer ticker.Stop()
	reminder := time.NewTicker(formRemind)
	defer reminder.Stop()
	late, level := time.After(formGrace), slog.LevelInfo
	listened, said := time.After(listenFor), ""
	for f.clusterID() == "" {
		obstacle, err := f.advance(ctx)
		if err = cmp.Or(err, f.broke()); err != nil {
			return fmt.Errorf("bootstrap cluster: %w", err)
		}
		f.setObstacle(obstacle)
		if obstacle != "" && obstacle != said && ctx.Err() == nil {
			f.log.Log(ctx, level, "waiting for the cluster to form", "obstacle", obstacle)
			said = obstacle
		}
		select {
		case <-ctx.Done():
			return nil
		case <-f.formed:
		case <-ticker.C:
		case <-listened:
			f.listened = true
		case <-late:
			level, said = slog.LevelWarn, ""
		case <-reminder.C:
			said = ""
		}
	}
	return nil
}

func (f *bootstrapper) broke() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.broken
}

func (f *bootstrapper) setObstacle(obstacle string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.obstacle = obstacle
}

// advance asks all others and takes the step that their answers allow. Otherwise
// it tells what stands in the way.
func (f *bootstrapper) advance(ctx context.Context) (obstacle string, err error) {
	responses, obstacle := f.askAll(ctx, nil)
	for _, a := range responses {
		f.enter(a)
	}
	mine := f.standing()
	if mine.Stage == stageEmpty {
		if f.founder != "" {
			obstacle, err = f.proposeAlone(mine, responses, obstacle)
		} else if obstacle == "" {
			obstacle, err = f.propose(mine, responses)
		}
		if mine = f.standing(); err != nil || mine.Stage == stageEmpty {
			return obstacle, err
		}
	}
	if mine.Stage == member {
		return "", nil
	}
	if !mine.isFounded(responses, len(f.others)) {
		responses, obstacle = f.askAll(ctx, &promise{mine.ClusterID, mine.Founders})
	}
	if mine.isFounded(responses, len(f.others)) {
		return "", f.join()
	}
	if obstacle == "" {
		obstacle = "not all nodes have agreed to bootstrap the cluster"
	}
	return obstacle, nil
}

// isFounded reports whether all others have made the promise of this node as well,
// or one already knows that they have.
func (s standing) isFounded(responses []standing, others int) bool {
	same := 0
	for _, a := range responses {
		if a.ClusterID != s.ClusterID {
			continue
		}
		if a.Stage == member {
			return true
		}
		same++
	}
	return same == others || len(s.Founders) == 1
}

// askAll asks all others at once, and has them make a promise if there is one. It
// returns the answers, and what stands in the way of a cluster by them.
func (f *bootstrapper) askAll(ctx context.Context, p *promise) ([]standing, string) {
	mine := f.standing()
	request := plainJSON(bootstrapRequest{mine, p})
	ctx, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	responses, obstacles := make([]standing, len(f.others)), make([]string, len(f.others))
	var asked sync.WaitGroup
	for i, to := range f.others {
		asked.Go(func() { responses[i], obstacles[i] = f.ask(ctx, to, request, mine) })
	}
	asked.Wait()
	responses = slices.DeleteFunc(responses, func(a standing) bool { return a.Name == "" })
	obstacles = slices.DeleteFunc(obstacles, func(o string) bool { return o == "" })
	switch {
	case !slices.ContainsFunc(responses, mine.isLeftOut):
		if mine.Claim != "" {
			obstacles = append(obstacles, mine.Claim, leftOutAdvice(f.self))
		}
	case slices.ContainsFunc(responses, func(a standing) bool { return mine.isLeftOut(a) && a.names(mine.Name) }):
		obstacles = append(obstacles, leftOutAdvice(f.self))
	default:
		obstacles = append(obstacles, noMemberAdvice(f.self))
	}
	return responses, strings.Join(obstacles, "; ")
}

// ask asks one other node. The standing is empty if it did not answer.
func (f *bootstrapper) ask(ctx context.Context, to peer.Target, request []byte, mine standing) (a standing, obstacle string) {
	a, err := f.exchange(ctx, to, request)
	if err != nil {
		f.log.Debug("member does not respond", "member", to, "err", err)
		return standing{}, notReachable(to, err)
	}
	f.peerAccess.note(a.ClusterID, a.EnforcedAt)
	return a, mine.obstacle(a)
}

// exchange sends a bootstrapRequest.
func (f *bootstrapper) exchange(ctx context.Context, to peer.Target, request []byte) (a standing, err error) {
	response, err := f.call(ctx, to, peer.MethodBootstrap, request)
	if err == nil {
		err = json.Unmarshal(response, &a)
	}
	return a, err
}

func notReachable(to peer.Target, err error) string {
	if reason := peer.Reason(err); reason != "" {
		return fmt.Sprintf("%s is not reachable: %s", to, reason)
	}
	return fmt.Sprintf("%s is not reachable", to)
}

// obstacle is why a node cannot form a cluster with one that answered so; empty if
// it can.
func (s standing) obstacle(a standing) string {
	switch {
	case s.isLeftOut(a) && !a.names(s.Name):
		return fmt.Sprintf("%s belongs to cluster %s, which has no member %s", a.Name, a.ClusterID, s.Name)
	case s.isLeftOut(a):
		return fmt.Sprintf("%s has the data of cluster %s", a.Name, a.ClusterID)
	case a.Stage == member:
		return ""
	case a.Claim != "":
		return a.Claim
	case !slices.Equal(a.Members, s.Members):
		return fmt.Sprintf("%s was started with --cluster %s", a.Name, strings.Join(a.Members, ","))
	case a.Stage == promised && s.ClusterID != a.ClusterID:
		if s.Stage == stageEmpty && isFounder(a.Founders, s.Name, s.RaftID) {
			return "" // its promise is on the way
		}
		return fmt.Sprintf("%s is bootstrapping cluster %s without this data directory; remove the data directories of all nodes and start again",
			a.Name, a.ClusterID)
	case s.Stage == promised && a.Stage == stageEmpty && !isFounder(s.Founders, a.Name, a.RaftID):
		return fmt.Sprintf("%s lost its data directory during bootstrap; remove the data directories of all nodes and start again", a.Name)
	}
	return ""
}

// isLeftOut reports whether the other node is a member of a cluster that this one is
// not of.
func (s standing) isLeftOut(a standing) bool { return a.Stage == member && a.ClusterID != s.ClusterID }

// leftOutAdvice is what the operator of such a node must know.
func leftOutAdvice(t peer.Target) string {
	return "this node has no data from that cluster: if its data directory was moved or is not mounted, stop the node and put the original directory back, " +
		"never a copy; if the directory is lost, run " + memberCommandElsewhere(ReplaceMember, t) + ", or see `holdfast recover --help` if a majority of the members have lost their data"
}

// noMemberAdvice is what the operator of a node must know whose name the cluster does not
// have.
func noMemberAdvice(t peer.Target) string {
	return "to add this node to the cluster, run " + memberCommandElsewhere(AddMember, t) + "; if it should not join, check its --node and --cluster"
}

// names reports whether a node was told of a member of that name.
func (s standing) names(name string) bool {
	_, ok := s.memberNamed(name)
	return ok
}

// memberNamed is the member of that name as the node was told of it, NAME=HOST:PORT;
// only the name, and false, if it was told of none.
func (s standing) memberNamed(name string) (text string, ok bool) {
	for _, m := range s.Members {
		if strings.HasPrefix(m, name+"=") {
			return m, true
		}
	}
	return name, false
}

func isFounder(founders []store.Founder, name, raftID string) bool {
	return slices.ContainsFunc(founders, func(f store.Founder) bool { return f.Name == name && f.RaftID == raftID })
}

// propose has the node of the lowest name mint a cluster id, and promise first,
// when all others are blank. A node that is not the lowest waits to be asked.
// It returns what stands in the way.
func (f *bootstrapper) propose(mine standing, responses []standing) (obstacle string, err error) {
	for _, a := range responses {
		if a.Name < mine.Name || a.Stage != stageEmpty {
			return fmt.Sprintf("waiting for %s to start the bootstrap", a.Name), nil
		}
	}
	if !f.listened {
		return "checking whether these nodes already belong to a cluster", nil
	}
	p := promise{ClusterID: uuid.NewString()}
	for _, s := range append(responses, mine) {
		text, _ := mine.memberNamed(s.Name)
		target, err := peer.ParseTarget(text)
		if err != nil {
			return "", err
		}
		p.Founders = append(p.Founders, store.Founder{Name: s.Name, Address: target.Address, RaftID: s.RaftID})
	}
	slices.SortFunc(p.Founders, func(a, b store.Founder) int { return strings.Compare(a.Name, b.Name) })
	return "", f.promise(p)
}

// promise writes down that the node will be of that cluster and of no other. It
// does nothing if the node has promised before.
func (f *bootstrapper) promise(p promise) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.broken != nil || stageOf(f.identity) != stageEmpty {
		return f.broken
	}
	id := f.identity
	id.ClusterID, id.Founders, id.Forming = p.ClusterID, p.Founders, true
	if err := f.write(id); err != nil {
		f.broken = err
		return err
	}
	f.identity = id
	return nil
}

// join makes the node a member of the cluster that it has promised to join.
func (f *bootstrapper) join() error {
	f.mu.Lock()
	founders := f.identity.Founders
	f.mu.Unlock()
	servers := make([]raft.Server, len(founders))
	for i, founder := range founders {
		servers[i].ID = raft.ServerID(founder.RaftID)
		servers[i].Address = peer.Target{Name: founder.Name, Address: founder.Address}.RaftAddress()
	}
	if err := f.bootstrap(servers); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return err
	}
	return f.settle()
}

// settle writes down that the node is a member.
func (f *bootstrapper) settle() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	id := f.identity
	id.Forming = false
	if err := f.write(id); err != nil {
		return err
	}
	f.identity = id
	f.log.Info("cluster formed", "cluster_id", id.ClusterID, "raft_id", id.RaftID)
	close(f.formed)
	return nil
}

// standing is where the node stands.
func (f *bootstrapper) standing() standing {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := standing{
		Stage: stageOf(f.identity), Name: f.identity.Name, RaftID: f.identity.RaftID,
		ClusterID: f.identity.ClusterID, Founders: f.identity.Founders, Supports: raftfsm.StateVersion, Encrypted: f.encrypted,
	}
	others := f.others
	if s.Stage == member {
		others, s.Membership, s.EnforcedAt = f.members(), f.membership(), f.enforcedAt()
	} else if f.elapsed() < f.claimedUntil {
		s.Claim = f.claim
	}
	for _, t := range append([]peer.Target{f.self}, others...) {
		s.Members = append(s.Members, t.String())
	}
	slices.Sort(s.Members)
	return s
}

// respond is the peer.Handler of formation: it makes the promise that the request
// asks for, if this node may, and tells where the node stands.
func (f *bootstrapper) respond(_ context.Context, _ string, request []byte) []byte {
	var r bootstrapRequest
	if err := json.Unmarshal(request, &r); err != nil {
		f.log.Warn("malformed bootstrap request", "err", err)
		return nil
	}
	f.enter(r.From)
	mine := f.standing()
	if r.From.Stage != member {
		f.noteStranger(mine, r.From.Name)
	}
	if r.Promise != nil && mine.mayPromise(r) {
		if err := f.promise(*r.Promise); err != nil {
			f.log.Error("cannot store the bootstrap agreement", "err", err)
		}
		mine = f.standing()
	}
	return plainJSON(mine)
}

// maxStrangersNoted bounds the names that are remembered, since anybody may make them up
// where there are no certificates.
const maxStrangersNoted = 16

// noteStranger warns, once, of a node that wants to be of this node's cluster and is no
// member of it.
func (f *bootstrapper) noteStranger(mine standing, name string) {
	if mine.Stage != member || mine.names(name) {
		return
	}
	f.mu.Lock()
	known := slices.Contains(f.strangers, name) || len(f.strangers) == maxStrangersNoted
	if !known {
		f.strangers = append(f.strangers, name)
	}
	f.mu.Unlock()
	if !known {
		f.log.Warn("bootstrap request from a node that is not a member", "from", name, "cluster_id", mine.ClusterID)
	}
}

// mayPromise reports whether a blank node may promise what it is asked to: its own
// members, with its own data folder among the founders.
func (s standing) mayPromise(r bootstrapRequest) bool {
	if s.Stage != stageEmpty || r.Promise.ClusterID == "" || !isFounder(r.Promise.Founders, s.Name, s.RaftID) {
		return false
	}
	members := make([]string, 0, len(r.Promise.Founders))
	for _, f := range r.Promise.Founders {
		members = append(members, peer.Target{Name: f.Name, Address: f.Address}.String())
	}
	slices.Sort(members)
	return slices.Equal(members, s.Members)
}
