package console

import (
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/trouble"
)

// The routes that list buses, rules, schedules and alarms cannot match part of a name, so a search reads their lists,
// up to these limits.
const (
	searchedPages = 10 // pages of buses, of schedules and of alarms
	searchedBuses = 20 // buses whose first page of rules is read
	searchMatches = 100
)

// nameSearch finds buses, rules, schedule groups, schedules and alarms by part of their names.
type nameSearch struct {
	Found      []trouble.Subject
	Incomplete bool // a limit was reached
	text       string
}

// listedName holds the fields that a search needs from an item in any of the lists.
type listedName struct {
	Account, Group, Name string
	Rules                int
}

func (s *nameSearch) run(v *request) error {
	buses, err := s.list(v, "/buses", searchedPages)
	if err != nil {
		return err
	}
	for _, b := range buses {
		s.consider(trouble.BusSubject, b.Account, "", b.Name)
	}
	if buses = slices.DeleteFunc(buses, func(b listedName) bool { return b.Rules == 0 }); len(buses) > searchedBuses {
		buses, s.Incomplete = buses[:searchedBuses], true
	}
	for _, b := range buses {
		rules, err := s.list(v, pathOf("rules", b.Account)+viewQuery{"bus": b.Name}.With(), 1)
		if err != nil {
			return err
		}
		for _, r := range rules {
			s.consider(trouble.RuleSubject, b.Account, b.Name+"/", r.Name)
		}
	}
	schedules, err := s.list(v, "/schedules", searchedPages)
	if err != nil {
		return err
	}
	for _, sc := range schedules {
		s.consider(trouble.ScheduleGroupSubject, sc.Account, "", sc.Group)
		s.consider(trouble.ScheduleSubject, sc.Account, sc.Group+"/", sc.Name)
	}
	alarms, err := s.list(v, "/alarms", searchedPages)
	for _, a := range alarms {
		s.consider(cloudwatchadmin.AlarmSubject, a.Account, "", a.Name)
	}
	return err
}

// list returns the first pages of a list that the user may read. If there are more, it adds the items whose names start
// with the text, which most routes can select.
func (s *nameSearch) list(v *request, route string, pages int) (items []listedName, err error) {
	if v.may(http.MethodGet, route) != nil {
		return nil, nil
	}
	read := func(query viewQuery) (next string, err error) {
		var page struct {
			Items, Alarms []listedName
			Next          string
		}
		err = v.getOptional(withParameter(route, strings.TrimPrefix(query.With(), "?")), &page)
		items = slices.Concat(items, page.Items, page.Alarms)
		return page.Next, err
	}
	next := ""
	for range pages {
		if next, err = read(viewQuery{"after": next}); err != nil || next == "" {
			return items, err
		}
	}
	s.Incomplete = true
	_, err = read(viewQuery{"prefix": s.text})
	return items, err
}

// consider adds a resource if its name contains the text. The parent, as in BUS/RULE, counts only if the text has a
// slash, so that the name of a bus does not find all of its rules.
func (s *nameSearch) consider(of trouble.SubjectType, account, parent, name string) {
	subject := trouble.Subject{Type: of, Account: account, Name: parent + name}
	if strings.Contains(s.text, "/") {
		name = subject.Name
	}
	switch {
	case !strings.Contains(strings.ToLower(name), strings.ToLower(s.text)), slices.Contains(s.Found, subject):
	case len(s.Found) == searchMatches:
		s.Incomplete = true
	default:
		s.Found = append(s.Found, subject)
	}
}
