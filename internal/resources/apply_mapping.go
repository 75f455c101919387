package resources

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/services/lambda"
)

const (
	mappingsPath = "/2015-03-31/event-source-mappings"

	// While another client is changing a mapping, it is read up to transitionAttempts times, transitionPause apart.
	transitionAttempts = 50
	transitionPause    = 200 * time.Millisecond
)

// raceCodes are the error codes of a write after another client has created, changed or deleted the mapping.
var raceCodes = []string{conflictCode, "ResourceInUseException", notFoundCode}

// existingMapping is a mapping as the API describes it.
type existingMapping struct {
	mappingSettings
	UUID, FunctionArn     string
	State                 lambda.Status
	StateTransitionReason lambda.Reason
}

func (m *existingMapping) isEnabled() bool {
	return m.State != lambda.Disabled && m.State != lambda.Disabling && m.State != lambda.Deleting
}

// transitionError reports that a mapping is in a transitional state, in which it cannot be compared or changed.
type transitionError lambda.Status

func (e transitionError) Error() string {
	return "its state is still " + string(e) + "; apply the file again when that change has finished"
}

func (a *applier) applyMapping(ctx context.Context, m *sourceMapping, o *outcome) error {
	if err := cmp.Or(requireApplied(a.queues[m.queue], "queue", m.queue), a.requireFunction(m.function)); err != nil {
		return err
	}
	for attempt := 1; ; attempt++ {
		err := a.reconcileMapping(ctx, m, o)
		switch {
		case !is[transitionError](err) && !slices.Contains(raceCodes, errorCode(err)):
			o.done = err == nil
			return err
		case attempt == transitionAttempts && is[transitionError](err):
			return rejectionError(err.Error())
		case attempt == transitionAttempts:
			return err
		case !ctxtime.Sleep(ctx, transitionPause):
			return ctx.Err()
		}
	}
}

func (a *applier) reconcileMapping(ctx context.Context, m *sourceMapping, o *outcome) error {
	list, err := a.listMappings(ctx, url.Values{"EventSourceArn": {a.QueueARN(m.queue)}, "FunctionName": {m.function}})
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return a.createMapping(ctx, m, o)
	}
	have := list[0] // a queue has at most one mapping to a function
	switch {
	case have.State == lambda.Deleting && a.DryRun:
		return a.createMapping(ctx, m, o)
	case have.State == lambda.Creating, have.State == lambda.Updating, have.State == lambda.Deleting:
		return transitionError(have.State)
	}
	have.Enabled = have.isEnabled()
	if have.StateTransitionReason == lambda.PausedAfterRestore && m.attributes["Enabled"] != "false" {
		o.warning = "a restore has paused it; to resume it, run holdfast topic resume --all"
	}
	found, changed := differences(have.attributes(), m.attributes), map[string]string{}
	for _, d := range found {
		changed[d.Name] = d.To
	}
	return a.write(o, found, func() error {
		return a.REST(ctx, http.MethodPut, mappingsPath+"/"+have.UUID, requestBody(changed, nil), nil)
	})
}

// listMappings returns the first page of the event source mappings that match query.
func (a *applier) listMappings(ctx context.Context, query url.Values) ([]existingMapping, error) {
	var list struct{ EventSourceMappings []existingMapping }
	err := a.REST(ctx, http.MethodGet, mappingsPath+"?"+query.Encode(), nil, &list)
	return list.EventSourceMappings, err
}

func (a *applier) createMapping(ctx context.Context, m *sourceMapping, o *outcome) error {
	others, err := a.listMappings(ctx, url.Values{"EventSourceArn": {a.QueueARN(m.queue)}})
	if err == nil && !a.DryRun {
		body := requestBody(m.attributes, map[string]any{"EventSourceArn": a.QueueARN(m.queue), "FunctionName": m.function})
		err = a.REST(ctx, http.MethodPost, mappingsPath, body, nil)
	}
	if err == nil {
		o.created, o.warning = true, m.competitionWarning(others)
	}
	return err
}

// competitionWarning returns a warning that names the undeclared mappings that consume the same queue as m, such as the
// mapping left behind when the file changes a function. It returns "" if there are none.
func (m *sourceMapping) competitionWarning(others []existingMapping) string {
	var functions []string
	for _, other := range others {
		_, function, _ := strings.Cut(other.FunctionArn, ":function:")
		if _, declared := m.declared[function]; !declared && other.isEnabled() {
			functions = append(functions, function)
		}
	}
	if len(functions) == 0 || m.attributes["Enabled"] == "false" {
		return ""
	}
	slices.Sort(functions)
	return "the queue is also consumed by mappings that the file does not declare: " + strings.Join(functions, ", ") +
		"; to stop one, declare it with Enabled: false"
}

// requestBody combines attributes, whose values are JSON, with further members.
func requestBody(attributes map[string]string, further map[string]any) map[string]any {
	body := map[string]any{}
	maps.Copy(body, further)
	for name, value := range attributes {
		body[name] = json.RawMessage(value)
	}
	return body
}
