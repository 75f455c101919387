package rolesession

import (
	"crypto/subtle"
	"errors"
	"maps"
	"sync"
	"time"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/rolespec"
	"holdfast.internal/policy"
	"holdfast.internal/sigv4"
)

// maxCached is how many sessions a Cache holds. Others still work, but are verified again.
const maxCached = 16_384

// ErrExpired means that a session was valid, but has expired.
var ErrExpired = errors.New("the session has expired")

// Session is a session that this cluster has issued, with its role as of one IAM state. It is immutable.
type Session struct {
	Token
	Credentials Credentials
	Role        *iam.Role
	Identity    *policy.Identity
	Key         *sigv4.Key
	// Facts has the condition keys that describe the session.
	Facts policy.Context

	partition arns.Partition
}

// AuditIdentity returns the session as the caller in an audit event.
func (s *Session) AuditIdentity() audit.Identity {
	return audit.Identity{Type: audit.AssumedRole, PrincipalID: s.Identity.ID, ARN: s.Identity.Session, Account: s.Account, KeyID: s.Credentials.KeyID}
}

// Node is what verification needs besides the IAM state.
type Node interface {
	Keyring() *keyring.Ring
	Now() iam.Time
}

// Cache verifies sessions, and remembers the results so that a request costs no more than one with an access key. Only
// unexpired sessions that the cluster has issued enter it. The zero value is ready to use and safe for concurrent use.
type Cache struct {
	mu       sync.RWMutex
	sessions map[string]*Session   // by access key ID
	roles    map[*iam.Role]*signer // shared by the sessions of a role
	revision uint64                // IAM state revision at the last sweep
}

// signer is a role with its session key decrypted and its policies parsed.
type signer struct {
	secret    string
	identity  *policy.Identity
	partition arns.Partition
}

// Find returns the session with the given access key ID and token. The caller must still verify that the request is
// signed with Session.Key. The error is ErrInvalid, ErrExpired, or one of Ring.Open.
func (c *Cache) Find(node Node, state *iam.State, partition arns.Partition, keyID, token []byte) (*Session, error) {
	c.mu.RLock()
	s, swept := c.sessions[string(keyID)], c.revision >= state.Revision()
	c.mu.RUnlock()
	now := node.Now()
	if !swept {
		c.sweep(state, now)
	}
	cached := s != nil && s.Credentials.Token == string(token) && s.partition == partition && isCurrent(state, s.Role)
	if !cached {
		var err error
		if s, err = c.verify(node.Keyring(), state, partition, keyID, token); err != nil {
			return nil, err
		}
	}
	if now >= s.Expires {
		return nil, ErrExpired
	}
	if !cached {
		c.add(s)
	}
	return s, nil
}

// Refresh is Find for a session that was found earlier.
func (c *Cache) Refresh(node Node, state *iam.State, s *Session) (*Session, error) {
	return c.Find(node, state, s.partition, []byte(s.Credentials.KeyID), []byte(s.Credentials.Token))
}

// isCurrent reports whether a role is unchanged in state. Every change to a role or its policies replaces the value.
func isCurrent(state *iam.State, role *iam.Role) bool {
	return state.Signer(role.SessionKey.ID) == role
}

func (c *Cache) verify(ring *keyring.Ring, state *iam.State, partition arns.Partition, keyID, token []byte) (*Session, error) {
	t, ok := Parse(token)
	role := state.Signer(rolespec.SessionKeyID(t.RoleID))
	if !ok || role == nil || role.Account != t.Account {
		return nil, ErrInvalid
	}
	by, err := c.signerOf(ring, state, partition, role)
	if err != nil {
		return nil, err
	}
	credentials := credentialsOf(string(token), by.secret)
	if subtle.ConstantTimeCompare([]byte(credentials.KeyID), keyID) == 0 {
		return nil, ErrInvalid
	}
	return &Session{
		Token: t, Credentials: credentials, Role: role, Identity: by.identity.InSession(t.Name), Key: sigv4.NewKey(credentials.Secret),
		Facts: factsOf(&t, partition), partition: partition,
	}, nil
}

func factsOf(t *Token, partition arns.Partition) policy.Context {
	facts := policy.Context{{Key: "aws:TokenIssueTime", Value: time.UnixMilli(int64(t.Issued)).UTC().Format(time.RFC3339)}}
	if t.Provider != "" {
		facts = append(facts, policy.ContextValue{Key: "aws:FederatedProvider", Value: partition.IAM(t.Account, "oidc-provider/"+t.Provider)})
	}
	return facts
}

// signerOf is cached separately from sessions, so that a forged token cannot make the node parse a role's policies
// more than once. The entries are bounded by the roles that exist.
func (c *Cache) signerOf(ring *keyring.Ring, state *iam.State, partition arns.Partition, role *iam.Role) (*signer, error) {
	c.mu.RLock()
	by := c.roles[role]
	c.mu.RUnlock()
	if by != nil && by.partition == partition {
		return by, nil
	}
	secret, err := ring.Open(role.SessionKey)
	if err != nil {
		return nil, err
	}
	by = &signer{secret, policy.RoleIn(partition, state, role), partition}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roles == nil {
		c.roles = map[*iam.Role]*signer{}
	}
	c.roles[role] = by
	return by, nil
}

// add stores a session. If the cache is full, it replaces the one that expires first among a few arbitrary ones.
func (c *Cache) add(s *Session) {
	const candidates = 8
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sessions == nil {
		c.sessions = map[string]*Session{}
	}
	if len(c.sessions) >= maxCached && c.sessions[s.Credentials.KeyID] == nil {
		var victim *Session
		seen := 0
		for _, other := range c.sessions {
			if victim == nil || other.Expires < victim.Expires {
				victim = other
			}
			if seen++; seen == candidates {
				break
			}
		}
		delete(c.sessions, victim.Credentials.KeyID)
	}
	c.sessions[s.Credentials.KeyID] = s
}

// sweep drops expired sessions, and everything that refers to an older version of a role.
func (c *Cache) sweep(state *iam.State, now iam.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.revision >= state.Revision() {
		return
	}
	c.revision = state.Revision()
	maps.DeleteFunc(c.sessions, func(_ string, s *Session) bool { return now >= s.Expires || !isCurrent(state, s.Role) })
	maps.DeleteFunc(c.roles, func(role *iam.Role, _ *signer) bool { return !isCurrent(state, role) })
}
