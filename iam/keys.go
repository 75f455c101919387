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
	LastUsed    Time   // start of the hour in which the key was last used; 0 if never
	LastService string // service of the first request that the key signed in that hour
}

// Key returns the user that owns an access key and the key itself, active or not. Both are nil if the ID is unknown.
func (s *State) Key(id string) (*User, *Key) {
	u := s.owners[id]
	if u == nil {
		return nil, nil
	}
	return u, u.accessKey(id)
}

// Keys yields the access keys of all users, and the session keys of all roles.
func (s *State) Keys() iter.Seq[*Key] {
	return func(yield func(*Key) bool) {
		for _, u := range s.users {
			for i := range u.Keys {
				if !yield(&u.Keys[i]) {
					return
				}
			}
		}
		for _, r := range s.roles {
			if r.SessionKey != nil && !yield(r.SessionKey) {
				return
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

// editOwner is like editUser, but also fails if the user does not own the access key id.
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
	Secret            Secret // must be encrypted under State.MasterKey if any secrets exist
}

func (c AddKey) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	switch {
	case err != nil:
		return err
	case !IsKeyID(c.ID):
		return refuse(ValidationError, ReasonBadKeyID) // omit the ID, which may be a secret entered by mistake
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

// NoteKeyUse advances Key.LastUsed. It does nothing if the key has been deleted.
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
