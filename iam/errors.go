package iam

import (
	"fmt"
	"strings"
)

// Code is an error code as it appears in API responses.
type Code string

// The IAM API error codes that State returns.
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

// Error is a rejected request. It is part of the replicated result, so it holds structured data but no message text.
type Error struct {
	Code   Code
	Reason Reason
	Args   []string
}

// Error formats the raw fields for logs. Package httpapi/words produces the message that clients see.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s %q", e.Code, e.Reason, e.Args) }

// ErrorCode returns the Code.
func (e *Error) ErrorCode() string { return string(e.Code) }

// maxArg is the maximum size in bytes of each Error argument. It is limited because client sessions store results.
const maxArg = 256

func refuse(code Code, reason Reason, args ...any) *Error {
	e := &Error{Code: code, Reason: reason}
	for _, arg := range args {
		text := fmt.Sprint(arg)
		e.Args = append(e.Args, strings.Clone(text[:min(len(text), maxArg)]))
	}
	return e
}

// Missing returns a NoSuchEntity error for the named entity.
func Missing(reason Reason, name string) *Error { return refuse(NoSuchEntity, reason, name) }
