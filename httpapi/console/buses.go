package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

const busesEvery = 5 * time.Second

func busPages() []page {
	return slices.Concat(
		[]page{{"GET /buses", busesPage}, {"GET /bus", busPage}, {"GET /rule", withNested(rulePage)}},
		withForm("/buses/create", createBus), withForm("/bus/edit", editBus), withForm("/bus/delete", deleteBus),
		withForm("/bus/match", busMatchPage), withForm("/bus/send", sendEvent),
		withForm("/rules/create", createRule), withForm("/rule/edit", withNested(editRule)), withForm("/rule/delete", withNested(deleteRule)),
		withChanges("/rule", withNested(switchRule), toEnable, toDisable),
		withForm("/rule/targets/add", withNested(addTarget)), withForm("/rule/target/edit", withNested(editTarget)), withForm("/rule/target/remove", withNested(removeTarget)),
		withForm("/rule/redrive", withNested(redriveRuleTarget)), withForm("/rule/redrive/cancel", withNested(redriveRuleTarget)),
	)
}

// busRef identifies an event bus. Its pages take the name in the query, not the path, because ".." is a valid bus name.
type busRef struct{ Account, Name string }

func (v *request) busRef() busRef {
	return busRef{v.httpRequest.FormValue("account"), v.httpRequest.FormValue("name")}
}

// Page returns the URL of /bus, or of a page below it, for this bus. parameters alternates names and values.
func (b busRef) Page(below string, parameters ...any) string {
	return "/bus" + below + viewQuery{"account": b.Account, "name": b.Name}.With(parameters...)
}

func (b busRef) route(below string, query viewQuery, parameters ...any) string {
	return pathOf("rules", b.Account) + below + query.With(append(parameters, "bus", b.Name)...)
}

func (b busRef) subject() trouble.Subject {
	return trouble.Subject{Type: trouble.BusSubject, Account: b.Account, Name: b.Name}
}

func (b busRef) crumbs() []crumb { return []crumb{{"Event buses", "/buses"}, {b.Name, b.Page("")}} }

// readBus returns a bus's counters.
func (v *request) readBus(b busRef) (eventsadmin.Bus, error) {
	var list eventsadmin.RuleList
	if b.Account == "" || b.Name == "" {
		return list.Bus, errNoPage
	}
	err := v.get(b.route("", nil, "limit", 1), &list)
	return list.Bus, err
}

// rulePath returns the URL of a bus's page, or of a rule's if name has the form BUS/RULE.
func rulePath(account, name string) string {
	if strings.Contains(name, "/") {
		return "/rule" + viewQuery{"account": account, "name": name}.With()
	}
	return busRef{account, name}.Page("")
}

// destinationLink links the ARN of a target to its page, if it has one.
func destinationLink(arn string) endpointLink {
	switch to := target.ParseDestination(arn); to.Kind {
	case target.Queue:
		return endpointLink{"queue " + to.Name, pathOf("queues", to.Account, to.Name)}
	case target.Topic:
		return endpointLink{"topic " + to.Name, pathOf("topics", to.Account, to.Name)}
	case target.Bus:
		return endpointLink{"bus " + to.Name, rulePath(to.Account, to.Name)}
	case target.Function:
		return endpointLink{"function " + to.Name, functionPath(to.Account, to.Name)}
	}
	return endpointLink{Text: arn}
}

// patternLines formats an event pattern with one field on each line, as a dry run does.
func patternLines(pattern string) (lines []string) {
	for _, line := range sns.FilterLines(pattern) {
		lines = append(lines, line.Text)
	}
	if lines == nil {
		return strings.Split(pattern, "\n")
	}
	return lines
}

// liveCells is embedded in the template data of a page with live values, which the browser refreshes by polling.
type liveCells struct{ live }

func newLiveCells() liveCells { return liveCells{live{Cells: map[string]string{}, Rows: []string{}}} }

// Cell returns the live (polled) value with the given key.
func (c liveCells) Cell(keyParts ...string) liveCell { return cellOf(c.Cells, keyParts...) }

func (c liveCells) values() live { return c.live }

func busCells(b eventsadmin.Bus) map[string]string {
	return map[string]string{
		"rules": number(b.Rules), "put": number(b.Put), "unmatched": number(b.Unmatched), "delivered": number(b.Delivered),
		"unfinished": number(b.Unfinished), "pending": number(b.Pending), "failed": number(b.Failed), "dead-lettered": number(b.DeadLettered),
	}
}

// busesPage lists the event buses. The list is empty if the admin port has no EventBridge service.
func busesPage(v *request) error {
	page := struct {
		eventsadmin.BusList
		liveCells
		Query      viewQuery
		OwnAccount string
		Create     action
		Default    string // path of the account's default bus, if the list omits it because it is not in use
	}{liveCells: newLiveCells(), Query: v.viewQuery("account", "after"), OwnAccount: v.session.Caller.Account}
	if err := v.getOptional("/buses"+page.Query.With(), &page.BusList); err != nil {
		return err
	}
	page.Create = v.createBusButton()
	unused := busRef{cmp.Or(page.Query["account"], page.OwnAccount), events.DefaultBus}
	listed := slices.ContainsFunc(page.Items, func(b eventsadmin.Bus) bool { return unused == busRef{b.Account, b.Name} })
	if !listed && page.Next == "" && page.Query["after"] == "" {
		page.Default = unused.Page("")
	}
	for _, b := range page.Items {
		if key := b.Account + "/" + b.Name; b.Withheld {
			page.add(key, nil)
		} else {
			page.add(key, busCells(b))
		}
	}
	return v.render(view{Template: "buses.html", Title: "Event buses", Section: "buses", Data: page, Every: busesEvery, Live: page.values})
}

func busPage(v *request) error {
	page := struct {
		eventsadmin.RuleList
		liveCells
		Ref             busRef
		Query           viewQuery
		Trouble, Advice []findingRow
		Unexamined      error
		Flow            *flowView
		Description     string
		Actions         actionBar
		CreateRule      action
	}{liveCells: newLiveCells(), Ref: v.busRef(), Query: v.viewQuery("prefix", "after")}
	if page.Ref.Account == "" || page.Ref.Name == "" {
		return errNoPage
	}
	if err := v.get(page.Ref.route("", page.Query), &page.RuleList); err != nil {
		return err
	}
	page.set("bus", busCells(page.Bus))
	for _, r := range page.Items {
		if r.Withheld {
			page.add("rule "+r.Name, nil)
			continue
		}
		page.add("rule "+r.Name, map[string]string{"invocations": number(r.Invocations), "failed": number(r.FailedInvocations)})
	}
	var err error
	if page.Flow, err = v.neighborhood(page.Ref.subject()); err != nil {
		return err
	}
	if !v.polled() {
		page.Description = v.optionalDefinition("events:DescribeEventBus", page.Ref.subject(), page.Ref.describe).text("Description")
		page.Actions = actionBar{{Label: "Dry run", Path: page.Ref.Page("/match")}, v.sendEventButton(page.Ref), v.editBusButton(page.Ref)}
		if page.Ref.Name != events.DefaultBus {
			page.Actions = append(page.Actions, v.deleteBusButton(page.Ref))
		}
		page.CreateRule = v.createRuleButton(page.Ref)
		page.Trouble, page.Advice, page.Unexamined = v.targetFindings(viewQuery{"account": page.Ref.Account, "prefix": page.Ref.Name}, func(s trouble.Subject) bool {
			bus, _, _ := strings.Cut(s.Name, "/")
			return bus == page.Ref.Name && (s.Type == trouble.BusSubject || s.Type == trouble.RuleSubject)
		})
	}
	return v.render(view{
		Template: "bus.html", Title: page.Bus.Name, Section: "buses", Crumbs: []crumb{{"Event buses", "/buses"}}, Data: page, Flow: page.Flow,
		Every: busesEvery, Live: page.values,
	})
}

func (v *request) targetFindings(query viewQuery, about func(trouble.Subject) bool) (urgent, advice []findingRow, err error) {
	var found trouble.Selection
	err = v.get("/trouble"+query.With("limit", admin.MaxFindings, "nodes", false), &found)
	urgent, advice = splitAdvice(v.findingRows(slices.DeleteFunc(found.Findings, func(f trouble.Finding) bool { return !about(f.Subject) })))
	return urgent, advice, err
}

// busMatchPage runs a dry run of an event against a bus's rules. It responds to the POST with a page instead of a
// redirect, because the event does not belong in a URL.
func busMatchPage(v *request) error {
	page := struct {
		Ref     busRef
		Event   eventsadmin.Event
		After   string
		Problem error
		Matches *eventsadmin.Matches
		Send    action
	}{Ref: v.busRef(), After: v.httpRequest.FormValue("after"), Send: v.sendEventButton(v.busRef())}
	if _, err := v.readBus(page.Ref); err != nil {
		return err
	}
	if form := v.httpRequest.PostForm; v.httpRequest.Method == http.MethodPost {
		page.Event = eventsadmin.Event{
			Source: form.Get("source"), DetailType: form.Get("type"), Detail: typedText(form.Get("detail")), Resources: strings.Fields(form.Get("resources")),
		}
		page.Problem = v.ask(page.Ref.route("/match", nil, "after", page.After), page.Event, &page.Matches)
		if mistake := jsonMistake(page.Event.Detail); mistake != "" && statusOf(page.Problem) == http.StatusBadRequest {
			page.Problem = refusef(http.StatusBadRequest, "%s Details: %v", mistake, page.Problem)
		}
	}
	return v.render(view{
		Template: "bus_match.html", Title: "Dry run · " + page.Ref.Name, Section: "buses", Data: page, Status: statusOf(page.Problem),
		Crumbs: page.Ref.crumbs(),
	})
}
