// Package sns is the part of the replicated state machine that holds SNS topics and subscriptions, and it also keeps
// the deliveries of event buses and schedules. It includes the filter engine and renders the envelopes of messages.
//
// An event bus or schedule group is an internal topic, hidden from the SNS API, whose subscriptions are its targets.
// Their deliveries are kept here because they share this package's fan-out, retries and snapshot section. Separating
// them would change a stored format.
//
// Like package sqs, this package is pure: State.Apply takes a Moment and a command, and returns a result and the events
// that follow from it. Queues are known only by ARN, and a publish reaches them through Moment.Outlet, which the caller
// implements. The comment on fanOut explains that process.
//
// Any other endpoint gets a pending delivery (a Job) in its subscription's Outbox. The caller makes the delivery
// attempts and applies ReportAttempts, which completes, reschedules or fails each delivery.
//
// A FIFO topic may keep an archive. A replay advances when the caller reads the records that State.PlanReplay names and
// applies a ReplayStep. The redrive of a target advances in the same way, with State.NextRedriveStep and RedriveStep.
//
// Names follow the Amazon SNS API reference. PublishBatch also serves Publish. Unlike package sqs, this package sees
// the content of the message being published, because filter policies inspect it.
package sns
