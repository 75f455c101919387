package cli

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/trouble/flow"
	doctable "holdfast.internal/jepsen/manual/table"
)

const adminPage = "../../docs/admin-port.md"

// routeTables assigns routes to the tables of the page by their path. The first match applies.
var routeTables = []struct{ name, paths string }{
	{"queue routes", `^/(queues|messages)`},
	{"topic routes", `^/(topics|jobs|subscriptions|signing-keys)`},
	{"service routes", `^/(functions|alarm|buses|rules|schedules)`},
	{"identity routes", `^/(accounts|tokens|identities)`},
	{"node routes", `^/`},
}

func TestDocsListAdminRoutes(t *testing.T) {
	source := sourceOf(t, "httpapi/admin") + sourceOf(t, "internal/services/*/*admin")
	routes := regexp.MustCompile(`NewRoute\("(\w+ ([^"]+))"`).FindAllStringSubmatch(source, -1)
	for _, table := range routeTables {
		requests, responses := doctable.Column(t, adminPage, table.name, 1), doctable.Column(t, adminPage, table.name, 2)
		paths := regexp.MustCompile(table.paths)
		rows := [][]string{{"Route", "Request", "Response"}}
		var others [][]string
		for _, route := range routes {
			if !paths.MatchString(route[2]) {
				others = append(others, route)
				continue
			}
			name := doctable.Code(route[1])
			if responses[name] == "" {
				t.Errorf("%s: write what %s returns", adminPage, name)
			}
			rows = append(rows, []string{name, requests[name], responses[name]})
		}
		doctable.Check(t, adminPage, table.name, rows)
		routes = others
	}
}

// adminBodies are the request and response bodies that the route tables name.
var adminBodies = []any{
	admin.AccessEffects{},
	admin.Account{},
	admin.AccountChange{},
	admin.AddedUser{},
	admin.Caller{},
	admin.Check{},
	admin.Cluster{},
	admin.Decision{},
	admin.History{},
	admin.JobPage{},
	admin.ListedQueue{},
	admin.Matches{},
	admin.MemberProgress{},
	admin.MemberRequest{},
	admin.MessagePage{},
	admin.NewUser{},
	admin.OIDCProvider{},
	admin.Origins{},
	admin.ParkedPage{},
	admin.Policy{},
	admin.Publication{},
	admin.Published{},
	admin.QueueDetails{},
	admin.QueueTopics{},
	admin.Redrive{},
	admin.RedriveProgress{},
	admin.Redriven{},
	admin.Resealed{},
	admin.Role{},
	admin.RunningTask{},
	admin.Send{},
	admin.Sent{},
	admin.Token{},
	admin.TopicDetails{},
	admin.TopicSubscriptions{},
	admin.Trace{},
	admin.Unpark{},
	admin.Unparked{},
	admin.User{},
	cloudwatchadmin.AlarmDetails{},
	cloudwatchadmin.AlarmList{},
	eventsadmin.Event{},
	eventsadmin.Matches{},
	eventsadmin.RuleList{},
	flow.Map{},
	lambdaadmin.FunctionDetails{},
	lambdaadmin.FunctionEnvironment{},
	lambdaadmin.FunctionList{},
	lambdaadmin.FunctionRef{},
	scheduleradmin.Schedule{},
}

// objectNames tells apart the types that have the same name in two packages.
var objectNames = map[string]string{
	"audit.Status":          "AuditStatus",
	"cloudwatchadmin.Event": "AlarmEvent",
	"eventsadmin.Matches":   "EventMatches",
	"eventsadmin.Target":    "RuleTarget",
	"lambdaadmin.Failure":   "MappingFailure",
	"targetadmin.Failure":   "TargetFailure",
}

func TestDocsListAdminObjects(t *testing.T) {
	found := objects{t: t, types: map[string]reflect.Type{}, fields: map[string]string{}}
	for _, body := range adminBodies {
		found.add(reflect.TypeOf(body))
	}
	rows := [][]string{{"Object", "Fields"}}
	for _, name := range slices.Sorted(maps.Keys(found.fields)) {
		rows = append(rows, []string{name, found.fields[name]})
	}
	doctable.Check(t, adminPage, "objects", rows)
}

// objects collects the JSON fields of struct types by object name.
type objects struct {
	t      *testing.T
	types  map[string]reflect.Type
	fields map[string]string
}

// add records a struct type and those that it contains, and returns its name.
func (o objects) add(typ reflect.Type) string {
	name := cmp.Or(objectNames[typ.String()], typ.Name())
	if known, ok := o.types[name]; !ok {
		o.types[name] = typ
		o.fields[name] = o.describe(typ)
	} else if known != typ {
		o.t.Errorf("%v and %v have the same name: add one to objectNames", known, typ)
	}
	return name
}

func (o objects) describe(typ reflect.Type) string {
	var fields []string
	for field := range typ.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case field.Anonymous && strings.Contains(field.Type.Name(), "["): // a generic type has no readable name
			fields = append(fields, o.describe(field.Type))
		case field.Anonymous:
			fields = append(fields, "the fields of "+o.add(field.Type))
		case field.IsExported() && key != "-":
			fields = append(fields, doctable.Code(cmp.Or(key, field.Name))+o.nested(field.Type))
		}
	}
	return strings.Join(fields, ", ")
}

// nested names the object or list of objects that a field holds, if any.
func (o objects) nested(typ reflect.Type) string {
	list := ""
	if typ.Kind() == reflect.Slice {
		list, typ = "list of ", typ.Elem()
	}
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	if typ.Kind() != reflect.Struct || typ == reflect.TypeFor[time.Time]() {
		return ""
	}
	return " (" + list + o.add(typ) + ")"
}
