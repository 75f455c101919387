package console

import (
	"net/http"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/trouble"
)

type scheduleGroup struct {
	Name, State string
	Delete      *action `json:"-"` // nil if the group cannot be deleted
}

// scheduleGroups lists an account's groups. It uses the API, because the admin routes omit empty groups.
func (v *request) scheduleGroups(account string) (groups []scheduleGroup, err error) {
	a := v.api(account)
	for token := ""; ; {
		var page struct {
			ScheduleGroups []scheduleGroup
			NextToken      string
		}
		if err := a.REST(v.httpRequest.Context(), http.MethodGet, "/schedule-groups"+viewQuery{"NextToken": token}.With(), nil, &page); err != nil {
			return nil, a.routeError(err)
		}
		if groups, token = append(groups, page.ScheduleGroups...), page.NextToken; token == "" {
			return groups, nil
		}
	}
}

func scheduleGroupCrumbs(account string) []crumb {
	return []crumb{{"Schedules", "/schedules"}, {"Schedule groups", "/schedule-groups" + viewQuery{"account": account}.With()}}
}

func scheduleGroupsPage(v *request) (err error) {
	page := struct {
		Account string
		Groups  []scheduleGroup
		Create  action
	}{Account: v.listedAccount(), Create: v.createScheduleGroupButton()}
	if page.Groups, err = v.scheduleGroups(page.Account); err != nil {
		return err
	}
	for i, g := range page.Groups {
		if g.Name != scheduler.DefaultGroup && g.State == "ACTIVE" {
			page.Groups[i].Delete = new(v.deleteScheduleGroupButton(page.Account, g.Name))
		}
	}
	return v.render(view{Template: "schedule_groups.html", Title: "Schedule groups", Section: "schedules", Crumbs: scheduleGroupCrumbs("")[:1], Data: page})
}

func (v *request) createScheduleGroupButton() action {
	return v.createButton("group", "schedule-groups", "scheduler:CreateScheduleGroup")
}

func createScheduleGroup(v *request) error {
	f := formBehind(v.createScheduleGroupButton(), "Create schedule group", "", scheduleGroupCrumbs(v.listedAccount()))
	f.loadCreation(v, []fieldGroup{{Legend: "Details", Fields: []field{eventsNameField(64)}}}, nil)
	return f.serveCreation(v, func(a *api) (string, error) {
		group := trouble.Subject{Type: trouble.ScheduleGroupSubject, Account: f.Account, Name: f.value("Name")}
		err := a.REST(v.httpRequest.Context(), http.MethodPost, pathOf("schedule-groups", group.Name), awsObject{"ClientToken": f.Hidden["token"]}, nil)
		return donePath("schedule group", "created", group), err
	})
}

func (v *request) deleteScheduleGroupButton(account, name string) action {
	group := trouble.Subject{Type: trouble.ScheduleGroupSubject, Account: account, Name: name}
	return toDelete.button("/schedule-group", viewQuery{"account": account, "name": name}.With(), v.mayCall("scheduler:DeleteScheduleGroup", group))
}

func deleteScheduleGroup(v *request) error {
	query := v.viewQuery("account", "name")
	account, name := query["account"], query["name"]
	if account == "" || name == "" {
		return errNoPage
	}
	var list scheduleradmin.ScheduleList
	if err := v.get("/schedules"+viewQuery{"account": account, "group": name}.With("limit", targetadmin.MaxPageSize), &list); v.blocksForm(err) {
		return err
	}
	f := formBehind(v.deleteScheduleGroupButton(account, name), "Delete schedule group "+name, account, scheduleGroupCrumbs(account))
	count := plural(len(list.Items), "schedule")
	if list.Next != "" {
		count = "more than " + count
	}
	f.Intro = "The group has " + count + ". Deleting it deletes every schedule in it and drops their pending deliveries. " +
		"Their dead letters can no longer be redriven to their targets."
	var names []string
	for _, s := range list.Items {
		names = append(names, s.Name)
	}
	unconfirmed := f.confirmContents(v, "schedule", names)
	return f.serve(v, func(a *api) (string, error) {
		if unconfirmed != nil {
			return "", unconfirmed
		}
		err := a.REST(v.httpRequest.Context(), http.MethodDelete, pathOf("schedule-groups", name), nil, nil)
		return donePath("schedule group", "deleted", trouble.Subject{Type: trouble.ScheduleGroupSubject}), unlessMissing(err)
	})
}
