package courier

import (
	"testing"
	"time"

	"holdfast.internal/iam"
	eventtarget "holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

func TestDeniedSubscriptionExpiresAfter23Days(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		l.set("lambda", account+"/f=http://127.0.0.1/f")
		l.set("access", "enforce")
		h := l.subscribeTo(sns.Lambda, "arn:aws:lambda:us-east-1:222222222222:function:f", accepts) // of another account
		l.publish(1)
		l.stop()
		time.Sleep(23*24*time.Hour - time.Minute)
		l.start()
		time.Sleep(time.Minute - time.Second)
		equal(t, "pending", l.census().Jobs, 1)
		time.Sleep(2 * time.Second)
		equal(t, "pending", l.census().Jobs, 0)
		equal(t, "failed", l.census().Failed, 1)
		equal(t, "calls", len(h.record()), 0)
	})
}

func TestOnlyAChangeOfItsRoleRevisitsADeniedLane(t *testing.T) {
	withLeader(t, func(t *testing.T, l *leader) {
		const arn = "arn:aws:iam::" + account + ":role/own"
		fs := functions{awaitRole: map[string]*deniedRole{}}
		fs.await(&lane{callee: &callee{from: eventtarget.Invoker{RoleARN: arn}}})
		for want, role := range []string{"other", "own"} {
			l.do(iam.Update{Changes: []iam.Change{iam.CreateRole{Account: account, Role: role, Trust: "{}"}}})
			l.machine.View(func(v raftfsm.View) { equal(t, "lanes revisited for "+role, len(fs.followRoles(v.Identities())), want) })
		}
	})
}
