package trouble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MemberKeys describes the master keys of a running member.
type MemberKeys struct {
	Name      string
	Loaded    []string // fingerprints of the loaded master keys
	FileError string   // why the member could not restart with its current key file; empty if it could
}

// sharesNoKeyWith reports whether both members have master keys, but none in common.
func (m MemberKeys) sharesNoKeyWith(other MemberKeys) bool {
	return len(m.Loaded) > 0 && len(other.Loaded) > 0 &&
		!slices.ContainsFunc(m.Loaded, func(key string) bool { return slices.Contains(other.Loaded, key) })
}

func (r *Report) examineMasterKeys() {
	var differing []string
	for _, m := range r.facts.MasterKeys {
		if slices.ContainsFunc(r.facts.MasterKeys, func(other MemberKeys) bool {
			return m.sharesNoKeyWith(other) || r.facts.SecretsEncrypted && (len(m.Loaded) == 0) != (len(other.Loaded) == 0)
		}) {
			differing = append(differing, m.Name+" has "+cmp.Or(strings.Join(m.Loaded, " and "), "none"))
		}
	}
	if len(differing) == 0 {
		return
	}
	slices.Sort(differing)
	r.seen(masterKeysDiffer, Subject{Type: ClusterSubject, Name: r.facts.ClusterID}, "", func(shell) (string, string) {
		return fmt.Sprintf("Some members have no master key in common: %s. An encrypted backup needs a key of the member that took it, "+
			"and access keys work only on members that have the key of their secrets. "+
			"Give every member one key file that lists all of these keys, and restart the members one at a time.", strings.Join(differing, "; ")), ""
	})
}

func (r *Report) noteUnusableKeyFile(m MemberKeys) {
	r.seen(masterKeyFileUnusable, nodeSubject(m.Name), "", func(sh shell) (string, string) {
		return fmt.Sprintf("Do not stop the node: it could not serve again with its current key file (%s). "+
			"It is running with master key %s. Restore that to the file, from another member or your own copy. "+
			"If no copy exists, export the messages now, and import them into a new cluster: an encrypted backup would need the lost key.",
			m.FileError, strings.Join(m.Loaded, " and ")), sh.holdfast("export", "--output", "rescued.jsonl")
	})
}
