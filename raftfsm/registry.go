package raftfsm

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
)

// Registry is an immutable set of services. It encodes, decodes and classifies their commands
// and outcomes, and creates machines that run them. A nil *Registry has SQS, SNS and IAM.
type Registry struct {
	services           []*fsm.Service
	commands, outcomes kindTable
	owners             [256]*fsm.Service // the service that owns each resource type
}

// The positions of the built-in services in every registry.
const (
	sqsIndex = iota
	snsIndex
	iamIndex
	builtinCount
)

var builtin = func() *Registry {
	r, err := NewRegistry(SQS, SNS, IAM)
	if err != nil {
		panic(err)
	}
	return r
}()

func (r *Registry) orBuiltin() *Registry { return cmp.Or(r, builtin) }

// NewRegistry returns the registry of a list that begins with SQS, SNS and IAM. Services tick in
// the order of the list, so a new one goes at the end. It is an error for two services to claim
// the same name, kind number, Go type or resource type.
func NewRegistry(services ...*fsm.Service) (*Registry, error) {
	if len(services) < builtinCount || !slices.Equal(services[:builtinCount], []*fsm.Service{SQS, SNS, IAM}) {
		return nil, errors.New("the list of services must begin with SQS, SNS and IAM")
	}
	r := &Registry{services: slices.Clone(services)}
	for i, s := range append(slices.Clip(services), machineKinds) {
		err := errors.Join(
			r.commands.add(s, i, s.Commands, kindGuard),
			r.outcomes.add(s, i, slices.Concat(s.Results, s.Errors), outcomeOutdated),
		)
		if err == nil && s != machineKinds {
			err = r.add(s, i)
		}
		if err != nil {
			return nil, fmt.Errorf("service %s: %w", s.Name, err)
		}
	}
	return r, nil
}

// add checks the service at position i, whose kinds have been added, and claims its resource types.
func (r *Registry) add(s *fsm.Service, i int) error {
	switch {
	case r.index(s.Name) != i:
		return errors.New("its name, which tags its snapshot section, is already in use")
	case i >= builtinCount && s.Since < uint32(tagged): // older snapshot formats have no section for it
		return fmt.Errorf("its state version must be at least %d", tagged)
	case r.outcomes.of(s.PanicError) == nil:
		return errors.New("its PanicError has no kind")
	}
	for t := range s.ResourceTypes {
		if owner := r.owners[t]; owner != nil {
			return fmt.Errorf("resource type %d belongs to %s", t, owner.Name)
		}
		r.owners[t] = s
	}
	return nil
}

// index returns the position of a service, or -1.
func (r *Registry) index(name string) int {
	return slices.IndexFunc(r.services, func(s *fsm.Service) bool { return s.Name == name })
}

// kind is a registered command, result or error type, with its service and that service's position.
type kind struct {
	fsm.Kind
	service *fsm.Service
	index   int
}

// kindTable indexes kinds by number and by Go type. Commands and outcomes are numbered in separate tables.
type kindTable struct {
	byNumber [256]*kind
	byType   map[reflect.Type]*kind
}

// of returns the kind of v, or nil.
func (t *kindTable) of(v any) *kind { return t.byType[reflect.TypeOf(v)] }

func (t *kindTable) add(s *fsm.Service, index int, kinds []fsm.Kind, reserved byte) error {
	if t.byType == nil {
		t.byType = map[reflect.Type]*kind{}
	}
	for _, k := range kinds {
		if k.Number == 0 || k.Number == reserved {
			return fmt.Errorf("%s: kind number %d is reserved", k.Name, k.Number)
		}
		if other := cmp.Or(t.byNumber[k.Number], t.of(k.Zero)); other != nil {
			return fmt.Errorf("%s (%d) has the number or type of %s (%d) in %s", k.Name, k.Number, other.Name, other.Number, other.service.Name)
		}
		added := &kind{k, s, index}
		t.byNumber[k.Number], t.byType[reflect.TypeOf(k.Zero)] = added, added
	}
	return nil
}
