package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

func mappingGroups(queue field) []fieldGroup {
	function := field{Name: "FunctionName", Label: "Function", Required: true, Cleared: "", Aliases: []string{"function"}, Help: "A name from the Functions page."}
	return []fieldGroup{
		{Legend: "Details", Fields: []field{queue, function}},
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
				Member: "ScalingConfig.MaximumConcurrency", Cleared: awsObject{}, Help: "Optional, 2 to 1,000. The function's own limit also applies.",
			},
			{
				Name: "ReportBatchItemFailures", Label: "Partial batch responses", Kind: checkboxField, Member: "FunctionResponseTypes", Type: responseTypesMember,
				Help: "Retries only the messages that the function lists in batchItemFailures.",
			},
		}},
		{Legend: "Filters", Fields: []field{{
			Name: "Filters", Label: "Filter patterns", Kind: documentField, Aliases: []string{"filter"},
			Member: "FilterCriteria.Filters", Type: filtersMember, Cleared: awsObject{"Filters": []mappingFilter{}},
			Help: `Optional JSON: a pattern such as {"body": {"type": ["order"]}}, or an array of up to 10. Messages that match no pattern are deleted.`,
		}}},
	}
}

// mayChangeMappings names no resource, because policies for mappings have conditions that only the API can evaluate.
func (v *request) mayChangeMappings(verb, account string) error {
	return v.mayCall("lambda:"+verb+"EventSourceMapping", trouble.Subject{Account: cmp.Or(account, v.session.Caller.Account)})
}

// mappingOrigin returns the page that a form was opened from: the function's if the URL names one, and otherwise the
// queue's.
func (v *request) mappingOrigin(account, queue string) (trouble.Subject, []crumb) {
	origin, crumbs := queueSubject(account, queue), []crumb{{"Queues", "/queues"}}
	if function := v.httpRequest.FormValue("function"); function != "" {
		origin, crumbs = functionSubject(account, function), []crumb{{"Functions", "/functions"}}
	}
	if origin.Name != "" {
		crumbs = append(crumbs, crumb{bodies.Field(origin.Name), subjectPath(origin)})
	}
	return origin, crumbs
}

// suggestFunctions offers the account's functions that the user may see, or says how to add the first.
func (v *request) suggestFunctions(f *resourceForm) {
	var list lambdaadmin.FunctionList
	route := "/functions" + viewQuery{"account": f.Account}.With()
	if v.may(http.MethodGet, route) != nil || v.get(route, &list) != nil {
		return
	}
	var names []string
	for _, function := range list.Functions {
		names = append(names, function.Name)
	}
	if f.suggest(names, "FunctionName"); names == nil {
		f.Intro = "No function is available yet. To add one, open Functions and choose Bind URL, which only an operator may do."
	}
}

func createMapping(v *request) error {
	query := v.viewQuery("queue", "function")
	origin, crumbs := v.mappingOrigin(v.listedAccount(), query["queue"])
	f := formBehind(action{Label: "Create mapping", Denied: v.mayChangeMappings("Create", v.listedAccount())}, "Create event source mapping", "", crumbs)
	f.loadCreation(v, mappingGroups(field{
		Name: "Queue", Label: "Queue", Kind: queueField, Required: true, Member: "EventSourceArn", Type: queueMember,
		Aliases: []string{"unrecognized event source", "the event source"}, Help: "Its visibility timeout must be at least the function's timeout.",
	}), map[string]string{"Queue": query["queue"], "FunctionName": query["function"]})
	f.suggester = (*request).suggestFunctions
	return f.serveCreation(v, func(a *api) (string, error) {
		ctx, request := v.httpRequest.Context(), awsObject{}
		if err := f.overlay(a, request, f.Groups); err != nil {
			return "", err
		}
		f.Values["Queue"] = queueMember.show(a, request["EventSourceArn"]) // it may have been a URL or an ARN
		if origin.Type == flow.FunctionSubject {
			origin.Name = f.value("FunctionName")
			if _, name, isARN := strings.Cut(origin.Name, ":function:"); isARN {
				origin.Name = name
			}
		} else {
			origin = queueSubject(f.Account, mappedQueue(f.value("Queue")))
		}
		return donePath("mapping", "created", origin), a.unlessRepeated(a.REST(ctx, http.MethodPost, mappingsTarget, request, nil), func() bool {
			var found struct{ EventSourceMappings []awsObject }
			filter := viewQuery{"EventSourceArn": request.text("EventSourceArn"), "FunctionName": f.value("FunctionName")}
			_ = a.REST(ctx, http.MethodGet, mappingsTarget+filter.With(), nil, &found) // if this fails, the conflict is reported
			return slices.ContainsFunc(found.EventSourceMappings, func(m awsObject) bool {
				return isActive(mappingState(m)) && len(f.differences(f.Groups, mappingValues(a, m))) == 0
			})
		})
	})
}

// editMapping sends only the changes, because UpdateEventSourceMapping keeps the members that a request omits.
func editMapping(v *request) error {
	ctx, a, uuid := v.httpRequest.Context(), v.api(v.httpRequest.PathValue("account")), v.httpRequest.PathValue("uuid")
	m, err := v.readToShow(a, getMapping(uuid))
	if err != nil {
		return err
	}
	current := mappingValues(a, m)
	origin, crumbs := v.mappingOrigin(a.Account, cmp.Or(current["Queue"], v.httpRequest.PostFormValue("Queue")))
	f := formBehind(action{Label: "Edit", Denied: v.mayChangeMappings("Update", a.Account)}, "Edit event source mapping", a.Account, crumbs)
	f.Groups, f.suggester = mappingGroups(field{Name: "Queue", Label: "Queue", Parameter: true, ReadOnly: true}), (*request).suggestFunctions
	f.load(v, current)
	return f.serve(v, func(a *api) (string, error) {
		request := awsObject{}
		if err := f.overlay(a, request, f.Groups); err != nil || len(request) == 0 {
			return donePath("mapping", "unchanged", origin), err
		}
		return donePath("mapping", "updated", origin), a.unlessRepeated(a.REST(ctx, http.MethodPut, mappingTarget(uuid), request, nil), func() bool {
			now, err := getMapping(uuid)(ctx, a)
			return err == nil && !slices.ContainsFunc(slices.Collect(maps.Keys(f.differences(f.Groups, mappingValues(a, now)))), f.changed)
		})
	})
}

// changeMapping enables, disables or deletes a mapping.
func changeMapping(v *request) error {
	ctx, a, uuid, change := v.httpRequest.Context(), v.api(v.httpRequest.PathValue("account")), v.httpRequest.PathValue("uuid"), v.stateChange()
	method, verb, intro := http.MethodPut, "Update", "While a mapping is disabled, messages stay in its queue until they expire."
	var request any = awsObject{"Enabled": change == toEnable}
	if change == toDelete {
		m, err := v.readToShow(a, getMapping(uuid))
		if err != nil {
			return err
		}
		if method, verb, request, intro = http.MethodDelete, "Delete", nil, ""; m != nil {
			values := mappingValues(a, m)
			intro = fmt.Sprintf("The function %s will no longer be invoked with messages from the queue %s. "+
				"The queue keeps its messages until they expire. The mapping's settings, filters and tags are lost.", values["FunctionName"], values["Queue"])
		}
	}
	origin, crumbs := v.mappingOrigin(a.Account, v.viewQuery("queue")["queue"])
	f := formBehind(change.button("", "", v.mayChangeMappings(verb, a.Account)), change.verb()+" event source mapping", a.Account, crumbs)
	f.Intro = intro
	return f.serve(v, func(a *api) (string, error) {
		err := a.unlessRepeated(a.REST(ctx, method, mappingTarget(uuid), request, nil), func() bool {
			m, err := getMapping(uuid)(ctx, a)
			return err == nil && isActive(mappingState(m)) == (change == toEnable) && (mappingState(m) == lambda.Deleting) == (change == toDelete)
		})
		if change == toDelete {
			err = unlessMissing(err)
		}
		return donePath("mapping", change.done(), origin), err
	})
}
