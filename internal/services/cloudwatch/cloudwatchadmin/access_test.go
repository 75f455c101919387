package cloudwatchadmin_test

import (
	"testing"

	"holdfast.internal/internal/testutil/admintest"
)

func TestListOmitsADeniedAlarm(t *testing.T) {
	admintest.Run(t, func(n *admintest.Node) {
		(&node{Broker: n.Broker, t: n.T}).apply(rule + `
queues: {orders: {}, payroll: {}}
alarms:
  open: {<<: *rule, queue: orders, MetricName: M}
  closed: {<<: *rule, queue: payroll, MetricName: M}`)
		user := n.User("reader", admintest.Statement("Allow", "holdfast:Read", "*"), admintest.Statement("Deny", "holdfast:Read", "arn:aws:cloudwatch:*:*:alarm:closed"))
		user.Expect("GET /alarm?name=closed&account="+n.Account, "^403 ")
		user.Expect("GET /alarms", "!closed", "QueueName=orders", "!payroll", `"INSUFFICIENT_DATA":1`)
		lister := n.User("lister", admintest.Statement("Allow", "holdfast:Read", "arn:aws:iam::*:root"))
		lister.Expect("GET /alarms", `"name":"closed"`, "!payroll")
		user.Expect("GET /alarms?queue=payroll", `"alarms":\[\]`, `"INSUFFICIENT_DATA":0`)
		n.Expect("GET /alarms?queue=payroll", "QueueName=payroll")
	})
}
