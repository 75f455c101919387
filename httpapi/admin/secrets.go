package admin

import (
	"errors"
	"net/http"

	"holdfast.internal/cluster"
)

// Secrets tells how those of access keys are kept. Master keys are named by their fingerprints.
type Secrets struct {
	State       string   `json:"state"` // plain or sealed
	SealedUnder string   `json:"sealed_under,omitempty"`
	MasterKeys  []string `json:"master_keys"` // of this node, newest first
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
	FileError string   `json:"file_error,omitempty"` // why it could not start again with its key file as it is now
}

// Resealed is the answer to POST /settings/reseal.
type Resealed struct {
	SealedUnder string `json:"sealed_under"`
	Moved       int    `json:"moved"` // secrets that were plain, or under another master key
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
