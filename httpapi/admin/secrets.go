package admin

import (
	"errors"
	"net/http"

	"holdfast.internal/cluster"
)

// Secrets describes how secret access keys are stored. Master keys are identified by their fingerprints.
type Secrets struct {
	State       string   `json:"state"` // "plain" or "sealed" (encrypted)
	SealedUnder string   `json:"sealed_under,omitempty"`
	MasterKeys  []string `json:"master_keys"` // master keys loaded on this node, newest first
}

func newSecrets(s cluster.SecretsStatus) Secrets {
	secrets := Secrets{State: "sealed", SealedUnder: s.SealedUnder, MasterKeys: append([]string{}, s.MasterKeys...)}
	if s.SealedUnder == "" {
		secrets.State = "plain"
	}
	return secrets
}

// MemberKeys describes the master keys of a running member.
type MemberKeys struct {
	Name      string   `json:"name"`
	Loaded    []string `json:"loaded,omitempty"`     // fingerprints, newest first
	FileError string   `json:"file_error,omitempty"` // why a restart with the member's current key file would fail
}

// Resealed is the response to POST /settings/reseal, which re-encrypts the secret access keys.
type Resealed struct {
	SealedUnder string `json:"sealed_under"`
	Moved       int    `json:"moved"` // number of secrets that were unencrypted or used another master key
}

func (s *server) postReseal(w http.ResponseWriter, r *http.Request) {
	masterKey, moved, err := s.Node.Reseal(r.Context())
	switch {
	case errors.Is(err, cluster.ErrCannotReseal):
		s.refuse(w, http.StatusConflict, err.Error())
	case err != nil:
		s.refuseCondition(w, err)
	default:
		s.Logger.Info("secrets re-encrypted", "master_key", masterKey, "moved", moved)
		s.respond(w, Resealed{SealedUnder: masterKey, Moved: moved})
	}
}
