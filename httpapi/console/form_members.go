package console

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// memberType converts between a field's text and its member of an awsObject.
type memberType struct {
	show  func(a *api, member any) string // nil shows the member as awsObject.text does
	parse func(a *api, text string, before any) (any, error)
}

var (
	stringMember  = &memberType{parse: func(_ *api, text string, _ any) (any, error) { return text, nil }}
	integerMember = &memberType{parse: func(_ *api, text string, _ any) (any, error) {
		if n, err := strconv.Atoi(text); err == nil {
			return n, nil
		}
		return nil, fmt.Errorf("%.40q is not a whole number", text)
	}}
	// timeMember is a number of seconds since 1970.
	timeMember = &memberType{
		show: func(_ *api, seconds any) string {
			return utc(int64(math.Round(memberAs[float64](seconds) * 1000))).Format(time.RFC3339Nano)
		},
		parse: func(_ *api, text string, _ any) (any, error) {
			for _, layout := range []string{time.RFC3339, time.DateOnly} {
				if at, err := time.Parse(layout, text); err == nil {
					return float64(at.UnixMilli()) / 1000, nil
				}
			}
			return nil, errors.New("expected a date such as 2030-01-31, or a date and time such as 2030-01-31T09:00:00Z or 2030-01-31T09:00:00+01:00")
		},
	}
	// queueMember is a queue's ARN, which the field shortens to the name within the account.
	queueMember = &memberType{
		show:  func(a *api, arn any) string { return strings.TrimPrefix(memberAs[string](arn), a.QueueARN("")) },
		parse: func(a *api, text string, _ any) (any, error) { return a.queueARN(text), nil },
	}
)

// jsonMember returns the type of a member that the user enters as JSON. problem is the error if that is not a T.
func jsonMember[T any](problem string) *memberType {
	return &memberType{parse: func(_ *api, text string, _ any) (any, error) {
		var value *T
		if json.Unmarshal([]byte(text), &value) != nil || value == nil {
			return nil, errors.New(problem)
		}
		return *value, nil
	}}
}

func (f *field) member() (path string, as *memberType) {
	if as = stringMember; f.Kind == numberField {
		as = integerMember
	}
	return cmp.Or(f.Member, f.Name), cmp.Or(f.Type, as)
}

// fieldValues returns the values of the fields that are members of o.
func (o awsObject) fieldValues(a *api, groups []fieldGroup) map[string]string {
	values := map[string]string{}
	for field := range fieldsOf(groups) {
		switch path, as := field.member(); {
		case field.Parameter:
		case as.show != nil && o.get(path) != nil:
			values[field.Name] = as.show(a, o.get(path))
		default:
			values[field.Name] = cmp.Or(o.text(path), field.Default)
		}
	}
	return values
}

// overlay copies the fields that the user changed to o. A form that creates a resource also copies the initial values.
func (f *resourceForm) overlay(a *api, o awsObject, groups []fieldGroup) error {
	changes := f.differences(groups, f.Original)
	if f.creates {
		changes = f.differences(groups, nil)
	}
	for field := range fieldsOf(groups) {
		path, as := field.member()
		switch text, changed := changes[field.Name]; {
		case !changed:
		case strings.TrimSpace(text) != "" || field.Kind == numberField && !field.Optional:
			value, err := as.parse(a, text, o.get(path))
			if err != nil {
				return f.reject(field.Name, "%v", err)
			}
			o.set(path, value)
		case field.Cleared != nil:
			outermost, _, _ := strings.Cut(path, ".")
			o[outermost] = field.Cleared
		default:
			o.set(path, nil)
		}
	}
	return nil
}
