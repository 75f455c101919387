package iam

import (
	"fmt"
	"strings"
)

// Code names an error as it stands on the wire.
type Code string

// The errors of the IAM API that State answers with.
const (
	NoSuchEntity           Code = "NoSuchEntity"
	EntityAlreadyExists    Code = "EntityAlreadyExists"
	DeleteConflict         Code = "DeleteConflict"
	LimitExceeded          Code = "LimitExceeded"
	ConcurrentModification Code = "ConcurrentModification"
	ValidationError        Code = "ValidationError"
	InvalidInput           Code = "InvalidInput"
	ServiceFailure         Code = "ServiceFailure"
)

// Error is a refusal. It is part of the replicated outcome, so it holds facts and no words.
type Error struct {
	Code   Code
	Reason Reason
	Args   []string
}

// Error shows the facts, for logs. Package httpapi/words has what clients read.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// maxArg bounds each argument of a refusal, in bytes: sessions keep it.
const maxArg = 256

func refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		text := fmt.Sprint(arg)
		e.Args = append(e.Args, strings.Clone(text[:min(len(text), maxArg)]))
	}
	return e
}

// Missing answers what needs a thing of that name, which is not there.
func Missing(reason Reason, name string) *Error { return refuse(NoSuchEntity, reason, name) }
