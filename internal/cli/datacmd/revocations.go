package datacmd

// revocationWarning is printed by the commands that return a cluster to an earlier state. That state
// cannot tell what was revoked later, so the warning does not depend on its contents.
func revocationWarning(when string) string {
	return "Warning: access keys and tokens that were revoked " + when + " are valid again, and changes to users, policies " +
		"and the access setting are undone. Repeat them before clients can reach the node."
}
