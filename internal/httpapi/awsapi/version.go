package awsapi

import "holdfast.internal/internal/httpapi/awsclient"

// RequireVersion fails unless the cluster has reached a state version. Call it before storing a definition that older
// releases cannot evaluate, because any node can become the leader.
func (r *Request) RequireVersion(version uint32) error {
	if r.Settings.Version < version {
		return Unavailable.With(awsclient.OlderState)
	}
	return nil
}
