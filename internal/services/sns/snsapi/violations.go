package snsapi

import (
	"unicode/utf8"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/sns"
)

// violations collects the API model constraints that a request fails. AWS checks these before any other validation.
type violations []*sns.Error

func (v *violations) length(path, value string, most int) {
	if utf8.RuneCountInString(value) > most {
		*v = append(*v, sns.Refuse(sns.ValidationError, sns.ReasonMemberTooLong, value, path, most))
	}
}

func (v *violations) notEmpty(path, value string) {
	if value == "" {
		*v = append(*v, sns.Refuse(sns.ValidationError, sns.ReasonMemberEmpty, path))
	}
}

// missing records that a required member is absent.
func (v *violations) missing(path string) {
	*v = append(*v, sns.Refuse(sns.ValidationError, sns.ReasonMemberMissing, path))
}

func (v violations) err() error {
	if len(v) == 0 {
		return nil
	}
	return shapeOf(sns.ValidationError).With(words.Violations(v))
}
