package sns

import "holdfast.internal/internal/pure/target"

// Backlogs describes the unfinished fan-outs of each topic that has any. It only reads.
func (s *State) Backlogs() (list []target.Backlog) {
	for _, t := range s.unfinished {
		oldest := t.fanOuts[0]
		stored, _ := ParseStored(oldest.record) // as in fanOut.parse, which would write
		b := target.Backlog{Account: t.key.Account, Topic: t.key.Name, Count: len(t.fanOuts), Oldest: stored.At}
		for sub := range t.receivers.From(&subscription{number: oldest.waitsFor}) {
			if state := sub.target(); state != nil && sub.number == oldest.waitsFor {
				b.WaitsFor = state.Target
			}
			break
		}
		list = append(list, b)
	}
	return list
}
