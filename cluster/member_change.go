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

// MemberAction is what is to be done with a member.
type MemberAction string

// The actions of a MemberChange.
const (
	AddMember     MemberAction = "add"     // an empty node joins
	RemoveMember  MemberAction = "remove"  // a member leaves for good
	ReplaceMember MemberAction = "replace" // an empty node takes the place of the member of its name
	MoveMember    MemberAction = "move"    // a member has another address
)

// MemberChange is a change of the members that an operator asks for.
type MemberChange struct {
	Action  MemberAction `json:"action"`
	Name    string       `json:"name"`
	Address string       `json:"address,omitempty"` // HOST:PORT of the peer port; none for RemoveMember

	// AllowPlain lets an unencrypted node join although the other members are encrypted.
	AllowPlain bool `json:"allow_plain,omitempty"`
}

// MemberStage is how far a MemberChange is.
type MemberStage string

// The stages of a MemberChange.
const (
	StageWaiting    MemberStage = "waiting"     // for what Detail says, which may need the operator
	StageLeaving    MemberStage = "leaving"     // the member gives up its clients and its leadership
	StageCatchingUp MemberStage = "catching-up" // before the node gets its vote, or records its address
	StageDone       MemberStage = "done"
)

// MemberProgress tells how far a MemberChange is.
type MemberProgress struct {
	Stage  MemberStage `json:"stage"`
	Detail string      `json:"detail"` // for operators
	// Applied and Goal are the indexes that a node which catches up, and the leader, have applied.
	Applied uint64 `json:"applied,omitempty"`
	Goal    uint64 `json:"goal,omitempty"`
}

// MemberRefusal is why a MemberChange is refused.
type MemberRefusal string

// The reasons of a MemberError.
const (
	RefusedInvalid  MemberRefusal = "invalid"        // action, name or address cannot be
	RefusedUnknown  MemberRefusal = "unknown-member" // there is none to move
	RefusedConflict MemberRefusal = "conflict"       // a member has the name or the address
	RefusedNotEmpty MemberRefusal = "not-empty"      // the node that is to join has data
	RefusedQuorum   MemberRefusal = "quorum"         // too few voters would be up
	RefusedVersion  MemberRefusal = "version"        // an older program could be a member
	RefusedAlone    MemberRefusal = "alone"          // this node has no peer port, or is no member

	RefusedNotEncrypted MemberRefusal = "not-encrypted" // the node that is to join would be the only unencrypted member
)

// MemberError is the refusal of a MemberChange. The call that returns it has changed nothing.
type MemberError struct {
	Reason  MemberRefusal `json:"reason"`
	Message string        `json:"message"` // with what to do
}

func (e *MemberError) Error() string { return e.Message }

func refuseChange(reason MemberRefusal, format string, args ...any) error {
	return &MemberError{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func atStage(stage MemberStage, format string, args ...any) MemberProgress {
	return MemberProgress{Stage: stage, Detail: fmt.Sprintf(format, args...)}
}

// memberCommand is the command line of a change, as a message names it.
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

// replaceAdvice is the way back for a member whose data is of no use any more.
func replaceAdvice(t peer.Target) string {
	return "start it with an empty data directory and run " + memberCommandElsewhere(ReplaceMember, t)
}

func (c MemberChange) target() peer.Target { return peer.Target{Name: c.Name, Address: c.Address} }

// hostName matches names and IP addresses, also those with a zone.
var hostName = regexp.MustCompile(`^[A-Za-z0-9._:%-]{1,255}$`)

func (c MemberChange) check() error {
	if !nodeName.MatchString(c.Name) {
		return refuseChange(RefusedInvalid, "member %q: the name must match %s", c.Name, nodeName)
	}
	switch c.Action {
	case RemoveMember:
		return nil
	case AddMember, ReplaceMember, MoveMember:
		if host, err := peer.SplitAddress(c.Address); err != nil || !hostName.MatchString(host) || net.ParseIP(host).IsUnspecified() {
			return refuseChange(RefusedInvalid, "address %q: expected the HOST:PORT at which the other members reach the peer port of %s", c.Address, c.Name)
		}
		return nil
	}
	return refuseChange(RefusedInvalid, "action %q: expected add, remove, replace or move", c.Action)
}

// ChangeMembers has the leader take the next step of a change, and tells how far that is. The
// caller repeats it until StageDone. Each step follows from the members as they are, so a change
// may be repeated, or taken up through another member, at any time.
//
// The error is a *MemberError, or ErrNoLeader after Config.RequestTimeout; a step may have been
// taken then.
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

// whomToAsk is the leader, or all members if there is none: perhaps for want of the address that a
// move tells them.
func (n *Node) whomToAsk() []peer.Target {
	if r := n.gateway.tenure.Load(); r.known {
		return []peer.Target{r.leader}
	}
	return append([]peer.Target{n.members.self}, n.members.others()...)
}

// stepResponse is what a member answers to a MemberChange; nothing unless it leads.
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

// handleChange is the peer.Handler of askForStep.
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

// plainJSON encodes a value of numbers and strings, which cannot fail.
func plainJSON(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("cluster: encode %T: %v", v, err))
	}
	return text
}
