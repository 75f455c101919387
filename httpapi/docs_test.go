package httpapi

import (
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/sns/snsapi"
	"holdfast.internal/internal/services/sqs/sqsapi"
	doctable "holdfast.internal/jepsen/manual/table"
)

func TestDocsListActions(t *testing.T) {
	const page = "../docs/aws.md"
	for service, actions := range map[string]map[string]*awsapi.Action{"sqs": sqsapi.Service().Actions, "sns": snsapi.Service().Actions} {
		differences := doctable.Column(t, page, service, 2)
		rows := [][]string{{"Action", "Support", "Difference"}}
		for _, name := range slices.Sorted(maps.Keys(actions)) {
			here := "same as AWS"
			switch {
			case strings.Contains(runtime.FuncForPC(reflect.ValueOf(actions[name].Run).Pointer()).Name(), "snsapi.refuse"):
				here = "not supported"
			case differences[name] != "":
				here = "differs"
			}
			rows = append(rows, []string{name, here, differences[name]})
		}
		doctable.Check(t, page, service, rows)
	}
}
