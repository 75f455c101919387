package awsapi

import (
	"slices"
	"strings"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/wire"
)

// Parameters copies request parameters to the audit event. Only parameters that a service lists are copied, so a newly
// added parameter is not logged until it has been reviewed.
type Parameters struct {
	r      *Request
	values map[string]any
}

func (r *Request) auditRequest(account string) (values map[string]any, resources []audit.Resource) {
	p := Parameters{r, map[string]any{}}
	for _, service := range r.Config.Services {
		if service.AuditParameters != nil {
			service.AuditParameters(p)
		}
	}
	if r.Service.AuditResources != nil {
		resources = r.Service.AuditResources(r, p, account)
	}
	return p.values, resources
}

// Text returns a parameter without logging it, or "" if it is absent.
func (p Parameters) Text(name string) string {
	text, _ := p.r.In.Text(name)
	return text
}

// Texts logs the named string parameters unchanged.
func (p Parameters) Texts(names ...string) {
	for _, name := range names {
		p.Filtered(name, func(text string) string { return text })
	}
}

// Filtered logs a string parameter after passing it through filter.
func (p Parameters) Filtered(name string, filter func(string) string) {
	if text, ok := p.r.In.Text(name); ok {
		p.values[lowerFirst(name)] = filter(text)
	}
}

// Set logs a value that the service has read itself.
func (p Parameters) Set(name string, value any) { p.values[name] = value }

// Numbers logs the named integer parameters.
func (p Parameters) Numbers(names ...string) {
	for _, name := range names {
		if n, ok := p.r.In.Int(name); ok {
			p.values[lowerFirst(name)] = n
		}
	}
}

// Hidden logs only that the parameters were given.
func (p Parameters) Hidden(names ...string) {
	for _, name := range names {
		if _, ok := p.r.In.Bytes(name); ok {
			p.values[lowerFirst(name)] = audit.Hidden
		}
	}
}

// KeyID logs an access key ID parameter, unless the request failed and the value could be a misplaced secret.
func (p Parameters) KeyID(name string) {
	if p.r.trail.code == "" || awsKeyID.MatchString(p.Text(name)) {
		p.Texts(name)
	}
}

// List logs a string list parameter under the given name. It logs nothing for data events.
func (p Parameters) List(name string, l wire.List) {
	if p.r.Action.Data {
		return
	}
	if texts, _ := p.r.In.Texts(l); len(texts) > 0 {
		p.values[name] = texts
	}
}

// Map is like List for a string map parameter.
func (p Parameters) Map(name string, m wire.Map) {
	if p.r.Action.Data {
		return
	}
	if pairs, _ := p.r.In.TextMap(m); len(pairs) > 0 {
		values := make(map[string]any, len(pairs))
		for _, pair := range pairs {
			values[pair.Key] = pair.Value
		}
		p.values[name] = values
	}
}

func lowerFirst(name string) string { return strings.ToLower(name[:1]) + name[1:] }

// auditResponse wraps r.Out so that the audit event records the names and IDs that a mutating action returns.
func (r *Request) auditResponse() {
	if log := r.Config.Audit; log != nil && log.Takes(r.Action.Data, false) && !r.Action.ReadOnly {
		r.trail.response = map[string]any{}
		r.Out = auditedOutput{r.Out, r.Service.AuditResults, r.trail.response}
	}
}

// auditedOutput is an Output that also captures names and IDs for the audit event.
type auditedOutput struct {
	Output
	results  []string
	elements map[string]any
}

func (o auditedOutput) Text(name, value string) {
	o.Output.Text(name, value)
	switch {
	case slices.Contains(o.results, name):
		o.elements[lowerFirst(name)] = value
	case name == "Code":
		o.add("failed", value)
	}
}

func (o auditedOutput) UUID(name string, id [16]byte) {
	o.Output.UUID(name, id)
	if name == "MessageId" {
		o.add("messageIds", string(wire.AppendUUID(nil, id)))
	}
}

func (o auditedOutput) add(list, item string) {
	items, _ := o.elements[list].([]string)
	o.elements[list] = append(items, item)
}
