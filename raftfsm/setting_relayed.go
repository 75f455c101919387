package raftfsm

import (
	"strconv"
	"strings"
)

// setRelayedSources rejects wildcards, which would be taken literally and allow nothing.
func setRelayedSources(s *Settings, v string) *SettingError {
	if !isPrintable(v, 0, MaxSettingSize) {
		return badValue(badText, strconv.Itoa(MaxSettingSize))
	}
	for source := range strings.SplitSeq(v, ",") {
		if name, ok := strings.CutPrefix(source, "aws."); v != "" && (!ok || name == "" || strings.ContainsAny(name, `*"';[]`)) {
			return badValue(badSources)
		}
	}
	s.RelayedSources = v
	return nil
}
