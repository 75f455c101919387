package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/lib/ctxtime"
)

// MemberAction is the kind of a membership change.
type MemberAction string

// The actions of a MemberChange.
const (
	AddMember     MemberAction = "add"     // an empty node joins
	RemoveMember  MemberAction = "remove"  // a member leaves permanently
	ReplaceMember MemberAction = "replace" // an empty node replaces the member with the same name
	MoveMember    MemberAction = "move"    // a member changes its address
	PromoteMember MemberAction = "promote" // a standby becomes a voter
)

// MemberChange is a membership change that an operator requests.
type MemberChange struct {
	Action  MemberAction `json:"action"`
	Name    string       `json:"name"`
	Address string       `json:"address,omitempty"` // HOST:PORT of the peer port; none for RemoveMember and PromoteMember

	// AllowPlain lets an unencrypted node join although the other members are encrypted.
	AllowPlain bool `json:"allow_plain,omitempty"`
	// Standby makes the node of an AddMember a standby, which replicates everything and never votes.
	Standby bool `json:"standby,omitempty"`
}

// MemberStage is the current stage of a MemberChange.
type MemberStage string

// The stages of a MemberChange.
const (
	StageWaiting    MemberStage = "waiting"     // blocked on what Detail describes, which may need the operator
	StageLeaving    MemberStage = "leaving"     // the member is shedding its clients and its leadership
	StageCatchingUp MemberStage = "catching-up" // the node must catch up before it is promoted or records its address
	StageDone       MemberStage = "done"
)

// MemberProgress reports the progress of a MemberChange.
type MemberProgress struct {
	Stage  MemberStage `json:"stage"`
	Detail string      `json:"detail"` // explanation for operators
	// While a node catches up, Applied is its applied index and Goal is the leader's.
	Applied uint64 `json:"applied,omitempty"`
	Goal    uint64 `json:"goal,omitempty"`
}

// MemberRefusal is the reason why a MemberChange was rejected.
type MemberRefusal string

// The reasons of a MemberError.
const (
	RefusedInvalid  MemberRefusal = "invalid"        // the action, name or address is invalid
	RefusedUnknown  MemberRefusal = "unknown-member" // the member to move or promote does not exist
	RefusedConflict MemberRefusal = "conflict"       // the name or address belongs to an existing member
	RefusedNotEmpty MemberRefusal = "not-empty"      // the node that is to join has data
	RefusedQuorum   MemberRefusal = "quorum"         // too few voters would be up
	RefusedVersion  MemberRefusal = "version"        // a member runs an older release, or could return with one
	RefusedAlone    MemberRefusal = "alone"          // this node has no peer port, or is not a member

	RefusedNotEncrypted MemberRefusal = "not-encrypted" // the node that is to join would be the only unencrypted member
)

// MemberError is the error for a rejected MemberChange. The call that returns it has changed nothing.
type MemberError struct {
	Reason  MemberRefusal `json:"reason"`
	Message string        `json:"message"` // includes advice for the operator
}

func (e *MemberError) Error() string { return e.Message }

func refuseChange(reason MemberRefusal, format string, args ...any) error {
	return &MemberError{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func atStage(stage MemberStage, format string, args ...any) MemberProgress {
	return MemberProgress{Stage: stage, Detail: fmt.Sprintf(format, args...)}
}

// memberCommand formats the CLI command for a membership change, for use in messages.
func memberCommand(action MemberAction, t peer.Target) string {
	if t.Address == "" {
		t.Address = "HOST:PORT"
	}
	return fmt.Sprintf("`holdfast member %s %s`", action, t)
}

// memberCommandElsewhere is memberCommand for a message of a node that cannot serve the command itself.
func memberCommandElsewhere(action MemberAction, t peer.Target) string {
	return memberCommand(action, t) + " with --admin set to another member"
}

// replaceAdvice tells the operator how to replace a member whose data is unusable.
func replaceAdvice(t peer.Target) string {
	return "start it with an empty data directory and run " + memberCommandElsewhere(ReplaceMember, t)
}

func (c MemberChange) target() peer.Target { return peer.Target{Name: c.Name, Address: c.Address} }

// hostName matches host names and IP addresses, including IPv6 addresses with a zone.
var hostName = regexp.MustCompile(`^[A-Za-z0-9._:%-]{1,255}$`)

func (c MemberChange) check() error {
	if !nodeName.MatchString(c.Name) {
		return refuseChange(RefusedInvalid, "member %q: the name must match %s", c.Name, nodeName)
	}
	if c.Standby && c.Action != AddMember {
		return refuseChange(RefusedInvalid, "only a node that is added can be made a standby; a replacement keeps the role of its member")
	}
	switch c.Action {
	case RemoveMember, PromoteMember:
		return nil
	case AddMember, ReplaceMember, MoveMember:
		if host, err := peer.SplitAddress(c.Address); err != nil || !hostName.MatchString(host) || net.ParseIP(host).IsUnspecified() {
			return refuseChange(RefusedInvalid, "address %q: expected the HOST:PORT at which the other members reach the peer port of %s", c.Address, c.Name)
		}
		return nil
	}
	return refuseChange(RefusedInvalid, "action %q: expected add, remove, replace, move or promote", c.Action)
}

// ChangeMembers has the leader take the next step of a membership change, and returns the progress. The caller repeats
// it until StageDone. Each step is derived from the current configuration, so a change can be retried, or resumed
// through another member, at any time.
//
// The error is a *MemberError, or ErrNoLeader after Config.RequestTimeout, in which case a step may have been taken.
func (n *Node) ChangeMembers(ctx context.Context, c MemberChange) (MemberProgress, error) {
	if err := c.check(); err != nil {
		return MemberProgress{}, err
	}
	if n.members.alone() && c.Action == RemoveMember {
		return MemberProgress{}, refuseChange(RefusedAlone, "%s is a single node: there is no member to remove", n.config.NodeName)
	}
	if n.members.alone() {
		return MemberProgress{}, refuseChange(RefusedAlone,
			"%s is a single node without a peer port: restart it with a --cluster that lists it and the nodes that will join", n.config.NodeName)
	}
	if n.clusterID() == "" {
		return MemberProgress{}, refuseChange(RefusedAlone, "%s has not joined a cluster yet: set --admin to the admin port of a member", n.config.NodeName)
	}
	if n.stores.Identity().SupersededBy != "" {
		return MemberProgress{}, refuseChange(RefusedAlone, "%s", n.supersededReason())
	}
	if c.Action == PromoteMember && n.isStranded() {
		return atStage(StageWaiting, "%s", failoverAdvice), nil
	}
	if progress, err := n.checkStandbyVersion(c); progress.Stage != "" || err != nil {
		return progress, err
	}
	ctx, cancel := context.WithTimeout(ctx, n.config.RequestTimeout)
	defer cancel()
	for !n.group.isRemoved() {
		for _, to := range n.whomToAsk() {
			if response := n.askForStep(ctx, to, c); response.Refusal != nil {
				return MemberProgress{}, response.Refusal
			} else if response.Progress.Stage != "" {
				return response.Progress, nil
			}
		}
		if !ctxtime.Sleep(ctx, pingEvery) {
			return MemberProgress{}, fmt.Errorf("%w: a membership change needs a majority of %s", ErrNoLeader, n.members.roster().voters())
		}
	}
	if c.Action == RemoveMember && c.Name == n.config.NodeName {
		return atStage(StageDone, "%s is not a member", c.Name), nil
	}
	return MemberProgress{}, refuseChange(RefusedAlone, "%s was removed from its cluster: set --admin to the admin port of a member", n.config.NodeName)
}

// whomToAsk returns the leader, or all members if there is none. The election may be failing only because the members
// lack the new address that a move request gives them.
func (n *Node) whomToAsk() []peer.Target {
	if r := n.gateway.tenure.Load(); r.known {
		return []peer.Target{r.leader}
	}
	return append([]peer.Target{n.members.self}, n.members.others()...)
}

// stepResponse is a member's response to a MemberChange. It is empty unless the member is the leader.
type stepResponse struct {
	Progress MemberProgress `json:"progress,omitzero"`
	Refusal  *MemberError   `json:"refusal,omitempty"`
}

func (n *Node) askForStep(ctx context.Context, to peer.Target, c MemberChange) (response stepResponse) {
	if to.Name == n.config.NodeName {
		return n.takeStep(ctx, c)
	}
	if r, _ := n.members.newest(to.Name); r.Leads && n.members.isUp(to.Name) && r.Supports < membersVersion {
		return stepResponse{Refusal: olderRelease(to.Name)}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(n.gateway.tenure.Load().ctx, cancel)()
	text, err := n.call(ctx, to, peer.MethodMembers, plainJSON(c))
	if err != nil || json.Unmarshal(text, &response) != nil {
		return stepResponse{}
	}
	return response
}

func (n *Node) handleChange(ctx context.Context, _ string, request []byte) []byte {
	var c MemberChange
	if json.Unmarshal(request, &c) != nil || c.check() != nil {
		return nil
	}
	return plainJSON(n.takeStep(ctx, c))
}

func (n *Node) takeStep(ctx context.Context, c MemberChange) stepResponse {
	if c.Action == MoveMember {
		n.members.suggest(c.target())
	}
	var progress MemberProgress
	err := n.reconfigure(ctx, func(r reconfiguration) (err error) {
		progress, err = r.step(ctx, c)
		return err
	})
	if err != nil {
		n.config.Logger.Debug("membership change failed", "action", c.Action, "member", c.Name, "err", err)
		refusal, _ := errors.AsType[*MemberError](err)
		return stepResponse{Refusal: refusal}
	}
	return stepResponse{Progress: progress}
}

// plainJSON encodes v, which must consist of types whose encoding cannot fail, such as numbers and strings.
func plainJSON(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("cluster: encode %T: %v", v, err))
	}
	return text
}
