// Package snsworker contains the SNS leader workers, which attempt pending deliveries and advance archive replays and
// target redrives. It also contains the operator commands for managing deliveries.
package snsworker

import (
	"holdfast.internal/cluster/courier"
	"holdfast.internal/internal/cluster/eventlog"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/sns"
)

// All returns the workers of SNS.
func All() []worker.Factory { return []worker.Factory{newDeliveryWorker, newReplayer} }

func newDeliveryWorker(node worker.Node) worker.Worker {
	return courier.New(courier.Config{
		Machine: node.Machine, Now: node.Now, MayCall: node.MayAct, Send: node.CallEndpoint, FunctionSlots: node.FunctionSlots, Propose: node.Propose, Logger: node.Logger,
		ProposeWithBodies: node.ProposeWithBodies,
		LogStatus:         func(s *sns.DeliveryStatus) { eventlog.WriteDeliveryStatus(node.Logger, s) },
	})
}
