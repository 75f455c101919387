package logsapi

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/logs"
	"holdfast.internal/raftfsm"
)

const (
	maxPage  = 50
	maxToken = 2048
)

// listing selects the resources of a Describe action, and says how to write them.
type listing struct {
	member  string
	of      fsm.ResourceType
	prefix  string
	selects func(*logs.Resource) bool // nil selects all
	write   func(*awsapi.Request, *logs.Resource)
}

// writePage writes the page that the members limit and nextToken ask for.
func (l listing) writePage(r *awsapi.Request, in awsshape.Input) error {
	limit, token := cmp.Or(in.Positive("limit", maxPage), maxPage), in.Text("nextToken", 1, maxToken)
	if err := in.Err(); err != nil {
		return err
	}
	first, ok := awsapi.ReadPageToken(token, r.Action.Name)
	if !ok && token != "" {
		return errInvalid.With("The specified nextToken is invalid.")
	}
	var page []*logs.Resource
	err := r.View(raftfsm.ResourceKey{}, func(v raftfsm.View) {
		for found := range logs.StateOf(v).From(logs.Key{Type: l.of, Account: r.Caller.Account, Name: max(first, l.prefix)}) {
			if len(page) > limit || !strings.HasPrefix(found.Name, l.prefix) {
				return
			}
			if l.selects == nil || l.selects(found) {
				page = append(page, found)
			}
		}
	})
	if err != nil {
		return err
	}
	awsshape.WriteList(awsshape.Write(r), l.member, page[:min(limit, len(page))], func(found *logs.Resource) { l.write(r, found) })
	if len(page) > limit {
		r.Out.Text("nextToken", awsapi.PageToken(r.Action.Name, page[limit].Name))
	}
	return nil
}
