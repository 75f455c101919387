// Package services has the list of Holdfast's services, which the server and the offline commands
// share. A new service is a package of its own and one entry in All; see docs/extending.md.
package services

import (
	"context"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchapi"
	"holdfast.internal/internal/services/cloudwatch/cloudwatchworker"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/internal/services/eventbridge/eventsapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
	"holdfast.internal/internal/services/eventbridge/schedulerapi"
	"holdfast.internal/internal/services/eventbridge/timerworker"
	"holdfast.internal/internal/services/iam/identityapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/services/lambda/lambdaapi"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/internal/services/logs"
	"holdfast.internal/internal/services/logs/logsadmin"
	"holdfast.internal/internal/services/logs/logsapi"
	"holdfast.internal/internal/services/sns/snsapi"
	"holdfast.internal/internal/services/sns/snsmetrics"
	"holdfast.internal/internal/services/sqs/sqsapi"
	"holdfast.internal/internal/services/sqs/sqsmetrics"
	"holdfast.internal/raftfsm"
)

// Service has the parts of one service. Each is optional.
type Service struct {
	State   *fsm.Service
	API     *awsapi.Service
	Admin   func(*cluster.Node, adminapi.Port) adminapi.Part
	Workers []worker.Factory
	Metrics metricrecorder.Part
}

// List is an ordered list of services.
type List []Service

// All returns the services of this release. Replicas tick them in this order, so add one at the end.
func All() List {
	return List{
		{State: raftfsm.SQS, API: sqsapi.Service(), Admin: builtIn(admin.SQS), Metrics: sqsmetrics.Part()},
		{State: raftfsm.SNS, API: snsapi.Service(), Admin: builtIn(admin.SNS), Workers: snsworker.All(), Metrics: snsmetrics.Part()},
		{State: raftfsm.IAM, API: identityapi.IAM(), Admin: builtIn(admin.IAM)},
		{API: identityapi.STS()},
		{State: lambda.Service, API: lambdaapi.Service(), Admin: lambdaadmin.New, Workers: []worker.Factory{lambdaworker.New}, Metrics: lambdaworker.Metrics()},
		{
			State: cloudwatch.Service, API: cloudwatchapi.Service(), Admin: cloudwatchadmin.New, Workers: []worker.Factory{cloudwatchworker.New},
			Metrics: metricrecorder.Part{Sources: []metricrecorder.Source{cloudwatchadmin.FindingsSource()}, Pins: cloudwatchworker.Pins},
		},
		{
			State: events.Service, API: eventsapi.Service(), Admin: eventsadmin.New, Workers: []worker.Factory{timerworker.For(events.Name)},
			Metrics: eventsadmin.Metrics(),
		},
		{State: scheduler.Service, API: schedulerapi.Service(), Admin: scheduleradmin.New, Workers: []worker.Factory{timerworker.For(scheduler.Name)}},
		{API: eventsapi.Pipes()},
		{State: logs.Service, API: logsapi.Service(), Admin: logsadmin.New},
	}
}

// builtIn adapts a service of package admin, which already has the node and does not need it as an argument.
func builtIn(part adminapi.Service) func(*cluster.Node, adminapi.Port) adminapi.Part {
	return func(_ *cluster.Node, port adminapi.Port) adminapi.Part { return part(port) }
}

// Registry returns the state machine parts. It panics if two of them conflict.
func (l List) Registry() *raftfsm.Registry {
	var states []*fsm.Service
	for _, s := range l {
		if s.State != nil {
			states = append(states, s.State)
		}
	}
	registry, err := raftfsm.NewRegistry(states...)
	if err != nil {
		panic(err)
	}
	return registry
}

// Metrics returns each service's contribution to the metric history.
func (l List) Metrics() (parts []metricrecorder.Part) {
	for _, s := range l {
		parts = append(parts, s.Metrics)
	}
	return parts
}

// APIs returns the AWS APIs.
func (l List) APIs() (apis []*awsapi.Service) {
	for _, s := range l {
		if s.API != nil {
			apis = append(apis, s.API)
		}
	}
	return apis
}

// StartNode is cluster.Start with the state machines, workers and metrics of the list.
func (l List) StartNode(ctx context.Context, c cluster.Config) (*cluster.Node, error) {
	c.Services, c.Metrics, c.Workers = l.Registry(), l.Metrics(), []worker.Factory{}
	for _, s := range l {
		c.Workers = append(c.Workers, s.Workers...)
	}
	return cluster.Start(ctx, c)
}

// NewAPI is httpapi.New with the AWS APIs of the list.
func (l List) NewAPI(node *cluster.Node, c httpapi.Config) (*httpapi.Server, error) {
	c.Registry, c.Services, c.Metrics = l.Registry(), l.APIs(), node.MetricStore()
	return httpapi.New(node, c)
}

// NewAdmin is admin.New with the routes, metrics and findings of the list.
func (l List) NewAdmin(node *cluster.Node, c admin.Config) *admin.Port {
	c.Services = nil
	for _, s := range l {
		if s.Admin != nil {
			c.Services = append(c.Services, func(port adminapi.Port) adminapi.Part { return s.Admin(node, port) })
		}
	}
	return admin.New(c)
}
