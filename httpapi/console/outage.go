package console

import (
	"slices"

	"holdfast.internal/httpapi/admin"
)

// outage describes a loss of quorum: too few voters respond to this node for it to serve requests.
type outage struct {
	Down    []admin.Member
	Lacks   int   // how many of the down voters must return to restore quorum
	LastsMS int64 // duration of the outage; 0 (unknown) if it began before this node started
}

// outageOf describes the current loss of quorum, or returns nil if a majority of the voters is up.
func outageOf(members []admin.Member) *outage {
	var o outage
	var silences []int64
	voters := slices.DeleteFunc(slices.Clone(members), func(m admin.Member) bool { return m.Suffrage != "voter" })
	for _, m := range voters {
		if m.Up {
			continue
		}
		o.Down = append(o.Down, m)
		if m.LastContactMS > 0 {
			silences = append(silences, m.LastContactMS)
		}
	}
	spare := (len(voters) - 1) / 2
	if o.Lacks = len(o.Down) - spare; o.Lacks <= 0 {
		return nil
	}
	if slices.Sort(silences); len(silences) >= o.Lacks {
		o.LastsMS = silences[o.Lacks-1] // time since contact with the voter whose failure broke quorum
	}
	return &o
}
