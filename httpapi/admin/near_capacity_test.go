package admin_test

import (
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/testutil/testenv"
)

func TestSaturatedStageIsReportedWithItsRemedy(t *testing.T) {
	remedies := map[string]string{"apply": "faster cores", "commit": "fsync latency", "snapshot": "raise --memory"}
	for _, stage := range cluster.CapacityStages() {
		p := newPort(t)
		p.status.NearCapacity = map[string]int{stage: 83}
		testenv.Contains(t, p.want(200, "root", "GET /trouble"), "near-capacity", "stage "+stage, "83%", remedies[stage])
		testenv.Contains(t, p.want(200, "root", "GET /status"), `"near_capacity":{"`+stage+`":83}`)
		testenv.Contains(t, p.want(200, "root", "GET /metrics"), `holdfast_near_capacity{stage="`+stage+`"} 1`)
	}
}
