package iam

import (
	"iter"
	"slices"
)

// Key is an access key. Its id is unique in the cluster.
type Key struct {
	ID          string
	Secret      Secret
	Active      bool
	Created     Time
	LastUsed    Time   // the beginning of the hour; 0: never
	LastService string // that it signed for first in that hour
}

// Key returns an access key, active or not, and its user; nil if there is none.
func (s *State) Key(id string) (*User, *Key) {
	u := s.owners[id]
	if u == nil {
		return nil, nil
	}
	return u, u.accessKey(id)
}

// Keys yields the keys of all users.
func (s *State) Keys() iter.Seq[*Key] {
	return func(yield func(*Key) bool) {
		for _, u := range s.users {
			for i := range u.Keys {
				if !yield(&u.Keys[i]) {
					return
				}
			}
		}
	}
}

func (u *User) accessKey(id string) *Key {
	for i := range u.Keys {
		if u.Keys[i].ID == id {
			return &u.Keys[i]
		}
	}
	return nil
}

// editOwner is editUser for a user that is to have that key.
func (d *draft) editOwner(account, name, id string) (*User, *Error) {
	u, err := d.editUser(account, name)
	if err == nil && u.accessKey(id) == nil {
		return nil, Missing(ReasonNoSuchKey, id)
	}
	return u, err
}

// AddKey gives a user an active key.
type AddKey struct {
	Account, User, ID string
	Secret            Secret // under State.MasterKey, if there are secrets
}

func (c AddKey) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	switch {
	case err != nil:
		return err
	case !IsKeyID(c.ID):
		return refuse(ValidationError, ReasonBadKeyID) // without it: it may be a secret in the wrong place
	case d.owners[c.ID] != nil:
		return refuse(EntityAlreadyExists, ReasonKeyExists, c.ID)
	case len(u.Keys) >= maxKeys:
		return overQuota("AccessKeysPerUser", maxKeys)
	case !d.takes(c.Secret):
		return refuse(ConcurrentModification, ReasonOtherMasterKey)
	}
	u.Keys = append(u.Keys, Key{ID: c.ID, Secret: c.Secret, Active: true, Created: d.at.Now})
	d.owners[c.ID], d.masterKey = u, c.Secret.MasterKey
	return checkLength("secret", c.Secret.Data, 1, maxSecret)
}

// SetKeyActive enables or disables a key of a user.
type SetKeyActive struct {
	Account, User, ID string
	Active            bool
}

func (c SetKeyActive) apply(d *draft) *Error {
	u, err := d.editOwner(c.Account, c.User, c.ID)
	if err != nil {
		return err
	}
	u.accessKey(c.ID).Active = c.Active
	return nil
}

// DeleteKey removes a key of a user.
type DeleteKey struct{ Account, User, ID string }

func (c DeleteKey) apply(d *draft) *Error {
	u, err := d.editOwner(c.Account, c.User, c.ID)
	if err != nil {
		return err
	}
	u.Keys = slices.DeleteFunc(u.Keys, func(k Key) bool { return k.ID == c.ID })
	delete(d.owners, c.ID)
	return nil
}

// NoteKeyUse moves Key.LastUsed forward. It does nothing if the key is gone.
type NoteKeyUse struct {
	ID      string
	At      Time
	Service string
}

func (c NoteKeyUse) apply(d *draft) *Error {
	if u, k := d.Key(c.ID); k != nil && k.LastUsed < c.At {
		k = d.copyUser(u).accessKey(c.ID)
		k.LastUsed, k.LastService = c.At, c.Service
	}
	return nil
}
