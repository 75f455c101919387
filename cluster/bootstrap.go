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
	// formEvery is how often a node without a cluster polls the other nodes.
	formEvery = 250 * time.Millisecond

	// formTimeout is the timeout of one bootstrap request.
	formTimeout = time.Second

	// formGrace is how long bootstrap may take before its obstacles are logged as warnings. Nodes that are started
	// together do not all come up at once.
	formGrace = 5 * time.Second

	// formRemind is how often a node logs again what prevents the bootstrap.
	formRemind = time.Minute
)

// bootstrapper turns empty nodes into a cluster, once. A cluster forms only when every node is reachable, was empty,
// and has promised: it has persisted all Raft IDs and the cluster ID that the node with the lowest name generated.
// Nodes that lost their data therefore cannot form an empty cluster while another node still has it, whatever their
// flags.
//
//	empty ──promise──► promised ──bootstrap──► member
//
// A promise is never withdrawn. The node becomes a member of that cluster once it sees that all others have promised,
// or that one is already a member. Each step is persisted before other nodes learn of it, so a node can stop at any
// time and resume. An empty node that a cluster has added joins without a promise (joining.go). A sole bootstrap node
// needs only its own promise (bootstrap_node.go).
type bootstrapper struct {
	self      peer.Target
	others    []peer.Target // the other nodes in --cluster, sorted by name
	founder   string        // see Config.Founder
	encrypted bool          // this node's data directory is encrypted
	call      func(ctx context.Context, to peer.Target, method byte, request []byte) ([]byte, error)
	write     func(store.Identity) error
	bootstrap func([]raft.Server) error
	log       *slog.Logger
	elapsed   func() time.Duration

	members    func() []peer.Target // returns the other members once this node is a member
	membership func() membership
	enforcedAt func() uint64
	peerAccess *peerAccess
	listened   bool // the initial wait of listenFor has elapsed

	mu       sync.Mutex
	identity store.Identity
	obstacle string // what currently prevents the bootstrap
	broken   error  // set if writing the node's identity failed
	// strangers lists the non-members whose bootstrap requests have already been logged.
	strangers []string
	// claim, if set, describes a cluster that treats this node as its member. It expires when elapsed reaches
	// claimedUntil.
	claim        string
	claimedUntil time.Duration

	formed chan struct{} // closed when the node is a member
}

// stage is a node's progress through bootstrap.
type stage string

const (
	stageEmpty stage = "blank"
	promised   stage = "promised"
	member     stage = "member"
)

// standing is the bootstrap status that a node reports to other nodes.
type standing struct {
	Stage     stage           `json:"stage"`
	Name      string          `json:"name"`
	RaftID    string          `json:"raft_id"`
	ClusterID string          `json:"cluster_id,omitempty"`
	Members   []string        `json:"members"` // sorted NAME=HOST:PORT; taken from --cluster until the node is a member
	Founders  []store.Founder `json:"founders,omitempty"`

	Supports   uint32     `json:"supports,omitempty"` // newest state version that the node's binary supports
	Membership membership `json:"membership,omitzero"`
	Claim      string     `json:"claim,omitempty"`       // see bootstrapper.claim
	Encrypted  bool       `json:"encrypted,omitempty"`   // the node's data directory is encrypted
	EnforcedAt uint64     `json:"enforced_at,omitempty"` // applied index if the node enforces access, or else 0 (see peerAccess)
	Supersedes []string   `json:"supersedes,omitempty"`  // see store.Identity
}

// bootstrapRequest asks a node for its bootstrap status. If Promise is set, the node first persists that promise.
type bootstrapRequest struct {
	From    standing `json:"from"`
	Promise *promise `json:"promise,omitempty"`
}

// promise is a node's durable commitment to bootstrap this cluster, with these initial members, and no other.
type promise struct {
	ClusterID string          `json:"cluster_id"`
	Founders  []store.Founder `json:"founders"` // initial members, sorted by name
}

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

// resume continues the bootstrap from where the node last stopped. bootstrapped is true if the node's log or snapshot
// already contains a Raft configuration.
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

// clusterID returns the ID of the node's cluster, or "" until the node is a member.
func (f *bootstrapper) clusterID() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stageOf(f.identity) != member {
		return ""
	}
	return f.identity.ClusterID
}

// waitsFor returns why the node is not a member yet, or "" if it is a member.
func (f *bootstrapper) waitsFor() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if stageOf(f.identity) == member {
		return ""
	}
	return "no cluster yet: " + f.obstacle
}

// run polls the other nodes until this node is a member or ctx is done.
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

// advance polls all other nodes and takes the next bootstrap step, or returns the obstacle that prevents it.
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

// isFounded reports whether all other nodes have made the same promise as s, or one of them is already a member of the
// promised cluster.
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

// askAll polls all other nodes concurrently, and asks them to promise p unless p is nil. It returns their responses and
// a description of any obstacles to the bootstrap.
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

// ask polls one other node. The returned standing is zero if the node did not respond.
func (f *bootstrapper) ask(ctx context.Context, to peer.Target, request []byte, mine standing) (a standing, obstacle string) {
	a, err := f.exchange(ctx, to, request)
	if err != nil {
		f.log.Debug("member does not respond", "member", to, "err", err)
		return standing{}, notReachable(to, err)
	}
	f.peerAccess.note(a.ClusterID, a.EnforcedAt)
	return a, mine.obstacle(a)
}

// exchange sends an encoded bootstrapRequest and decodes the response.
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

// obstacle returns why node s cannot form a cluster with node a, or "" if it can.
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
			return "" // this node is about to be asked for the same promise
		}
		return fmt.Sprintf("%s is bootstrapping cluster %s without this data directory; remove the data directories of all nodes and start again",
			a.Name, a.ClusterID)
	case s.Stage == promised && a.Stage == stageEmpty && !isFounder(s.Founders, a.Name, a.RaftID):
		return fmt.Sprintf("%s lost its data directory during bootstrap; remove the data directories of all nodes and start again", a.Name)
	}
	return ""
}

// isLeftOut reports whether node a is a member of a cluster to which node s does not belong.
func (s standing) isLeftOut(a standing) bool { return a.Stage == member && a.ClusterID != s.ClusterID }

// leftOutAdvice returns operator advice for a node that its cluster lists as a member but that lacks the cluster's
// data.
func leftOutAdvice(t peer.Target) string {
	return "this node has no data from that cluster: if its data directory was moved or is not mounted, stop the node and put the original directory back, " +
		"never a copy; if the directory is lost, run " + memberCommandElsewhere(ReplaceMember, t) + ", or see `holdfast recover --help` if a majority of the members have lost their data"
}

// noMemberAdvice returns operator advice for a node that the cluster does not list as a member.
func noMemberAdvice(t peer.Target) string {
	return "to add this node to the cluster, run " + memberCommandElsewhere(AddMember, t) + ", and add --standby if it is at a standby site; if it should not join, check its --node and --cluster"
}

// names reports whether s.Members includes the given name.
func (s standing) names(name string) bool {
	_, ok := s.memberNamed(name)
	return ok
}

// memberNamed returns the NAME=HOST:PORT entry for name in s.Members. If there is none, it returns name and false.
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

// propose generates a cluster ID and makes the first promise, if this node has the lowest name and all others are
// empty. Otherwise the node waits to be asked for its promise, and propose returns the obstacle.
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

// promise persists that this node will bootstrap cluster p and no other. It does nothing if the node has already
// promised.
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

// settle persists that bootstrap is complete and the node is a member.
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

// standing returns this node's bootstrap status.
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
		s.Supersedes = f.identity.Supersedes
	} else if f.elapsed() < f.claimedUntil {
		s.Claim = f.claim
	}
	for _, t := range append([]peer.Target{f.self}, others...) {
		s.Members = append(s.Members, t.String())
	}
	slices.Sort(s.Members)
	return s
}

// respond is the peer.Handler for bootstrap requests. It makes the requested promise, if this node may, and returns
// this node's bootstrap status.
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

// maxStrangersNoted bounds bootstrapper.strangers, because without certificates a caller can invent any number of
// names.
const maxStrangersNoted = 16

// noteStranger logs one warning for each non-member that sends this member a bootstrap request.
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

// mayPromise reports whether node s may make the promise in r: s must be empty, and the promise must list exactly the
// members of s, including its own Raft ID.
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
