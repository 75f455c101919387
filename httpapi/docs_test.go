package httpapi

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	doctable "holdfast.internal/jepsen/manual/table"
)

func TestDocsListActions(t *testing.T) {
	const page = "../docs/aws.md"
	refusals := []uintptr{reflect.ValueOf(refusePush).Pointer(), reflect.ValueOf(refuseSandbox).Pointer()}
	for service, actions := range map[string]map[string]*action{"sqs": sqsActions, "sns": snsActions} {
		differences := doctable.Column(t, page, service, 2)
		rows := [][]string{{"Action", "Support", "Difference"}}
		for _, name := range slices.Sorted(maps.Keys(actions)) {
			here := "same as AWS"
			switch {
			case slices.Contains(refusals, reflect.ValueOf(actions[name].run).Pointer()):
				here = "not supported"
			case differences[name] != "":
				here = "differs"
			}
			rows = append(rows, []string{name, here, differences[name]})
		}
		doctable.Check(t, page, service, rows)
	}
}
