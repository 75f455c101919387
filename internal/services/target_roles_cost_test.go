package services_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// replicaWithRules returns a replica that enforces access, and a function that puts an event which matches all its rules.
func replicaWithRules(t *testing.T, rules int, roleARN string, statements ...string) (r replica, putEvent func()) {
	settings := raftfsm.DefaultSettings()
	settings.ClusterID, settings.Version, settings.HandleKeys = "test", raftfsm.StateVersion, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	settings.Account, settings.Access = account, raftfsm.PoliciesEnforce
	r, bus := newReplica(t), events.BusKey{Account: account, Name: events.DefaultBus}
	r.apply(raftfsm.Form{ClusterID: "test", Settings: settings})
	r.apply(createQueue(account, "guarded"))
	r.apply(iam.Update{Changes: []iam.Change{createSender, senderMay(statements...)}})
	for i := range rules {
		queue := events.TargetConfig{Spec: target.Spec{ARN: guardedQueue, RoleARN: roleARN}}
		for _, c := range ruleWithTargets(events.RuleKey{Bus: bus, Name: fmt.Sprint("r", i)}, `{"source":["shop"]}`, queue) {
			r.apply(c)
		}
	}
	return r, func() {
		r.apply(sns.PublishEvents{Topic: bus.Topic(), Events: make([]sns.EventEntry, 1)}, []byte(`{"source":"shop"}`))
	}
}

func TestCostlyRoleSpreadsAFanOutEquallyWhetherOrNotItIsCached(t *testing.T) {
	costly := `{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringLike":{"aws:PrincipalArn":[` + strings.Repeat(`"*a*1*x",`, 800) + `"x"]}}}`
	cached, putEvent := replicaWithRules(t, 60, senderRole, admintest.Statement("Allow", "*", "*"), costly)
	putEvent()
	ticks := 0
	for ; waitingEvents(cached) > 0; ticks++ {
		restored := cached.restored()
		cached.apply(raftfsm.Tick{})
		if restored.apply(raftfsm.Tick{}); restored.FullDigest() != cached.FullDigest() {
			t.Fatalf("the states differ after tick %d", ticks)
		}
	}
	if messages := strings.Count(exported(t, cached.Machine), `"type":"message"`); ticks < 3 || messages != 60 {
		t.Errorf("got %d messages in %d ticks, want 60 in several", messages, ticks)
	}
}
