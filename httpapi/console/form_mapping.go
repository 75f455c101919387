package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

func mappingGroups(source ...field) []fieldGroup {
	function := field{Name: "FunctionName", Label: "Function", Required: true, Aliases: []string{"function"}, Help: "A name from the Functions page."}
	return []fieldGroup{
		{Legend: "Details", Fields: slices.Insert(source, 1, function)},
		{Legend: "Invocations", Fields: []field{
			{
				Name: "BatchSize", Label: "Batch size", Kind: numberField, Default: "10", Min: 1, Max: 10_000, Aliases: []string{"batch size"},
				Help: "The most messages per call. More than 10 needs a batching window and a standard queue.",
			},
			{
				Name: "MaximumBatchingWindowInSeconds", Label: "Batching window (seconds)", Kind: numberField, Default: "0", Max: 300,
				Aliases: []string{"batch window", "batching window"}, Help: "How long to wait for a full batch, up to 300.",
			},
			{
				Name: "MaximumConcurrency", Label: "Maximum concurrency", Kind: numberField, Optional: true, Min: 2, Max: 1000,
				Help: "Optional, 2 to 1,000. The function's own limit also applies.",
			},
			{
				Name: "ReportBatchItemFailures", Label: "Partial batch responses", Kind: checkboxField,
				Help: "Retries only the messages that the function lists in batchItemFailures.",
			},
		}},
		{Legend: "Filters", Fields: []field{{
			Name: "Filters", Label: "Filter patterns", Kind: documentField, Aliases: []string{"filter"},
			Help: `Optional JSON: a pattern such as {"body": {"type": ["order"]}}, or an array of up to 10. Messages that match no pattern are deleted.`,
		}}},
	}
}

// mayChangeMappings names no resource, because policies for mappings have conditions that only the API can evaluate.
func (v *request) mayChangeMappings(verb, account string) error {
	return v.mayCall("lambda:"+verb+"EventSourceMapping", cmp.Or(account, v.session.Caller.Account), "")
}

// mappingForm returns a form that leads back to the page it was opened from: the function's if the URL names one, and
// otherwise the queue's.
func (v *request) mappingForm(title, account, queue string) (f *resourceForm, origin trouble.Subject) {
	origin = trouble.Subject{Type: trouble.QueueSubject, Account: account, Name: queue}
	list := crumb{"Queues", "/queues"}
	if function := v.httpRequest.FormValue("function"); function != "" {
		origin, list = functionSubject(function), crumb{"Functions", "/functions"}
	}
	f = &resourceForm{Title: title, Submit: title, Cancel: list.Path, Account: account, frame: view{Title: title, Section: list.Path[1:], Crumbs: []crumb{list}}}
	if origin.Name != "" {
		f.Cancel = subjectPath(origin)
		f.frame.Crumbs = append(f.frame.Crumbs, crumb{bodies.Field(origin.Name), f.Cancel})
	}
	return f, origin
}

// suggestFunctions offers the functions that the user may see, or says how to add the first.
func (v *request) suggestFunctions(f *resourceForm) {
	var list lambdaadmin.FunctionList
	if v.may(http.MethodGet, "/functions") != nil || v.get("/functions", &list) != nil {
		return
	}
	var names []string
	for _, function := range list.Functions {
		names = append(names, function.Name)
	}
	if f.suggest(names, "FunctionName"); names == nil {
		f.Intro = "No function is available yet. To add one, open Functions and choose Add function, which only an operator may do."
	}
}

func createMapping(v *request) error {
	query := v.viewQuery("account", "queue", "function")
	account := cmp.Or(query["account"], v.session.Caller.Account)
	f, origin := v.mappingForm("Create event source mapping", account, query["queue"])
	f.Submit, f.Denied = "Create mapping", v.mayChangeMappings("Create", account)
	queue := field{
		Name: "Queue", Label: "Queue", Kind: queueField, Required: true, Aliases: []string{"unrecognized event source", "the event source"},
		Help: "Its visibility timeout must be at least the function's timeout.",
	}
	f.Groups = mappingGroups(append([]field{queue}, v.accountFields()...)...)
	f.load(v, map[string]string{"Account": account, "Queue": query["queue"], "FunctionName": query["function"]})
	f.Account = cmp.Or(f.value("Account"), v.session.Caller.Account)
	v.suggestFunctions(f)
	return f.serve(v, func(a *api) (string, error) {
		if !arns.IsAccountID(f.Account) {
			return "", f.reject("Account", "the account ID must have 12 digits")
		}
		request, err := mappingRequest(a, f, f.differences(nil))
		if err != nil {
			return "", err
		}
		ctx, source := v.httpRequest.Context(), a.queueARN(f.value("Queue"))
		if origin.Type == flow.FunctionSubject {
			origin.Name = f.value("FunctionName")
		} else {
			origin.Account, origin.Name = f.Account, mappingDefinition{EventSourceARN: source}.queue()
		}
		return donePath("mapping", "created", origin), unlessRepeated(a, a.REST(ctx, http.MethodPost, mappingsTarget, request, nil), func() bool {
			var found struct{ EventSourceMappings []mappingDefinition }
			filter := url.Values{"EventSourceArn": {source}, "FunctionName": {f.value("FunctionName")}}
			_ = a.REST(ctx, http.MethodGet, mappingsTarget+"?"+filter.Encode(), nil, &found) // if this fails, the conflict is reported
			return slices.ContainsFunc(found.EventSourceMappings, func(m mappingDefinition) bool {
				values := m.values()
				values["Account"] = f.Account
				return isActive(m.State) && len(f.differences(values)) == 0
			})
		})
	})
}

func editMapping(v *request) error {
	ctx, account, uuid := v.httpRequest.Context(), v.httpRequest.PathValue("account"), v.httpRequest.PathValue("uuid")
	var m mappingDefinition
	var current map[string]string // not read on POST: the form has all values, and a failed read would lose them
	if v.httpRequest.Method != http.MethodPost {
		var err error
		if m, err = v.api(account).mappingDefinition(ctx, uuid); err != nil {
			return err
		}
		current = m.values()
	}
	f, origin := v.mappingForm("Edit event source mapping", account, cmp.Or(m.queue(), v.httpRequest.PostFormValue("Queue")))
	f.Submit, f.Denied = "Save", v.mayChangeMappings("Update", account)
	f.Groups = mappingGroups(field{Name: "Queue", Label: "Queue", ReadOnly: true})
	f.load(v, current)
	v.suggestFunctions(f)
	return f.serve(v, func(a *api) (string, error) {
		changes := f.changedFields()
		request, err := mappingRequest(a, f, changes)
		if err != nil || len(request) == 0 {
			return donePath("mapping", "unchanged", origin), err
		}
		return donePath("mapping", "updated", origin), unlessRepeated(a, a.REST(ctx, http.MethodPut, mappingTarget(uuid), request, nil), func() bool {
			now, err := a.mappingDefinition(ctx, uuid)
			for name := range f.differences(now.values()) {
				if _, wanted := changes[name]; wanted {
					return false
				}
			}
			return err == nil
		})
	})
}

// changeMapping enables, disables or deletes a mapping.
func changeMapping(v *request) error {
	change, err := v.stateChange()
	if err != nil {
		return err
	}
	ctx, account, uuid, query := v.httpRequest.Context(), v.httpRequest.PathValue("account"), v.httpRequest.PathValue("uuid"), v.viewQuery("queue")
	f, origin := v.mappingForm(change.verb+" event source mapping", account, query["queue"])
	enable, method, verb := change.done == "enabled", http.MethodPut, "Update"
	var request any = map[string]bool{"Enabled": enable}
	f.Submit, f.Danger, f.Intro = change.verb+" mapping", change.danger, "While a mapping is disabled, messages stay in its queue until they expire."
	if change.danger {
		method, verb, request, f.Intro = http.MethodDelete, "Delete", nil, ""
	}
	if f.Denied = v.mayChangeMappings(verb, account); change.danger && v.httpRequest.Method != http.MethodPost {
		m, err := v.api(account).mappingDefinition(ctx, uuid)
		if err != nil {
			return err
		}
		f.Intro = fmt.Sprintf("The function %s will no longer be invoked with messages from the queue %s. "+
			"The queue keeps its messages until they expire. The mapping's settings, filters and tags are lost.", m.function(), m.queue())
	}
	return f.serve(v, func(a *api) (string, error) {
		err := unlessRepeated(a, a.REST(ctx, method, mappingTarget(uuid), request, nil), func() bool {
			m, err := a.mappingDefinition(ctx, uuid)
			return err == nil && isActive(m.State) == enable && (m.State == lambda.Deleting) == change.danger
		})
		if change.danger && v.isGone(err) {
			err = nil
		}
		return donePath("mapping", change.done, origin), err
	})
}
