package peer

import "time"

// MethodQuestions is the former name of MethodReads.
//
// Deprecated: Use MethodReads.
const MethodQuestions = MethodReads

// MethodFormation is the former name of MethodBootstrap.
//
// Deprecated: Use MethodBootstrap.
const MethodFormation = MethodBootstrap

// NewAuthority is the former name of NewCA.
//
// Deprecated: Use NewCA.
func NewAuthority(now, end time.Time) (KeyPair, error) { return NewCA(now, end) }

// AuthorityEnd is the former name of CAExpiry.
//
// Deprecated: Use CAExpiry.
func AuthorityEnd(ca KeyPair) (time.Time, error) { return CAExpiry(ca) }
