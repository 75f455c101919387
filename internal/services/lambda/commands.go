package lambda

import (
	"slices"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
)

type (
	// CreateMapping creates a mapping, and returns it.
	CreateMapping struct {
		Key
		QueueName string
		Config    Config
		Tags      []policy.Tag
	}
	// UpdateMapping replaces a mapping's configuration if its revision still equals Revision, and returns the mapping.
	UpdateMapping struct {
		Key
		Revision uint64
		Config   Config
	}
	// CreateMappingAs is a CreateMapping that also records the caller's identity.
	CreateMappingAs struct {
		CreateMapping
		Writer policy.Identity
	}
	// UpdateMappingAs is an UpdateMapping that also records the caller's identity.
	UpdateMappingAs struct {
		UpdateMapping
		Writer policy.Identity
	}
	// DeleteMapping moves a mapping to the Deleting status, and returns it.
	DeleteMapping struct{ Key }
	// TagMapping sets and removes tags.
	TagMapping struct {
		Key
		Set    []policy.Tag
		Remove []string
	}
	// CompleteTransition records that the poller has adopted a revision and, if the mapping is not Active, that no
	// invocation is running. It has no effect if the mapping was deleted or has a newer revision.
	CompleteTransition struct {
		Key
		Revision uint64
	}
	// ResumeMappings resumes the mappings that were paused by a restore from backup.
	ResumeMappings struct{}

	// GetMapping is a read that returns a Mapping.
	GetMapping struct{ Key }
	// ListMappings is a read that returns a Page of an account's mappings, in the order of their UUIDs.
	ListMappings struct {
		Account             string
		QueueName, Function string // filters; empty matches any queue or function
		After               string // list only mappings whose UUID sorts after this one
		Limit               int
	}
	// Page is the result of ListMappings. It omits tags and writers, which could add megabytes.
	Page struct {
		Mappings []Mapping
		More     bool
	}
)

// Error is the error that a command returns.
type Error struct {
	Code string
	UUID string // UUID of the existing mapping, if Code is Conflict
}

// The values of Error.Code. They are persisted, so they must never change.
const (
	NotFound         = "NotFound"
	Conflict         = "Conflict" // the queue already has a mapping to the function
	InUse            = "InUse"    // another change is in progress
	TooManyMappings  = "TooManyMappings"
	TooManyTags      = "TooManyTags"
	FunctionExists   = "FunctionExists"
	TooManyFunctions = "TooManyFunctions"
	Stale            = "Stale" // the function was changed or deleted after it was read
	Internal         = "Internal"
)

func (e *Error) Error() string { return "lambda: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }

func (s *State) create(c CreateMappingAs, now clustertime.Time, version uint32) (any, error) {
	m := Mapping{Key: c.Key, QueueName: c.QueueName, Config: c.Config, Tags: fsm.MergeTags(nil, c.Tags, nil), Writer: c.Writer}
	m.begin(Creating, UserInitiated, now)
	if !m.Enabled {
		m.Status = Disabled
	}
	i, exists := s.search(c.Key)
	switch err := s.checkUnique(m); {
	case err != nil:
		return nil, err
	case exists:
		return nil, &Error{Code: Conflict, UUID: c.UUID}
	case len(m.Tags) > MaxTags:
		return nil, &Error{Code: TooManyTags}
	case share.Limit(MaxMappings).Free(version, Usage(s.mappings), c.Account) == 0:
		return nil, &Error{Code: TooManyMappings}
	}
	s.mappings = slices.Insert(s.mappings, i, m)
	return m, nil
}

// Usage returns how many of the mappings each account has.
func Usage(mappings []Mapping) share.Usage {
	return share.Count(mappings, func(m Mapping) string { return m.Account })
}

func (s *State) checkUnique(m Mapping) error {
	for i := range s.mappings {
		if other := &s.mappings[i]; other.Key != m.Key && other.Queue() == m.Queue() && other.Function == m.Function {
			return &Error{Code: Conflict, UUID: other.UUID}
		}
	}
	return nil
}

func (s *State) update(c UpdateMappingAs, now clustertime.Time) (any, error) {
	m := s.find(c.Key)
	switch {
	case m == nil:
		return nil, &Error{Code: NotFound}
	case m.busy() || m.Revision != c.Revision:
		return nil, &Error{Code: InUse}
	}
	next := *m
	next.Config = c.Config
	if c.Writer.ARN != "" {
		next.Writer = c.Writer
	}
	if err := s.checkUnique(next); err != nil {
		return nil, err
	}
	status := Updating
	switch {
	case next.Enabled && m.Status != Enabled:
		status = Enabling
	case !next.Enabled && m.Status != Disabled:
		status = Disabling
	}
	next.begin(status, UserInitiated, now)
	*m = next
	return next, nil
}

func (s *State) delete(c DeleteMapping, now clustertime.Time) (any, error) {
	m := s.find(c.Key)
	switch {
	case m == nil:
		return nil, &Error{Code: NotFound}
	case m.busy():
		return nil, &Error{Code: InUse}
	}
	m.Paused = false
	m.begin(Deleting, UserInitiated, now)
	return *m, nil
}

func (s *State) tag(c TagMapping) error {
	m := s.find(c.Key)
	if m == nil {
		return &Error{Code: NotFound}
	}
	tags := fsm.MergeTags(m.Tags, c.Set, c.Remove)
	if len(tags) > MaxTags {
		return &Error{Code: TooManyTags}
	}
	m.Tags = tags
	return nil
}

// maxPageFilters ends a page early once the filter patterns on it total this many bytes.
const maxPageFilters = 256 << 10

func (s *State) list(c ListMappings) (page Page) {
	size := 0
	first, found := s.search(Key{c.Account, c.After})
	if found {
		first++
	}
	for _, m := range s.mappings[first:] {
		switch {
		case m.Account != c.Account:
			return page
		case c.QueueName != "" && c.QueueName != m.QueueName, c.Function != "" && c.Function != m.Function:
			continue
		case len(page.Mappings) >= c.Limit || size >= maxPageFilters:
			page.More = true
			return page
		}
		m.Tags, m.Writer = nil, policy.Identity{}
		page.Mappings = append(page.Mappings, m)
		for _, pattern := range m.Filters {
			size += len(pattern)
		}
	}
	return page
}
