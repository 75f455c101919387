// Package events is the replicated state of EventBridge: event buses, rules, targets and the timers of scheduled rules.
// It is deterministic and does no I/O.
//
// Package sns delivers the events: each bus is an internal SNS topic, and each target is a subscription to that topic.
// During a fan-out, sns calls this package to match an event against a target's rule and to build the body. This
// package therefore has no PutEvents command.
//
// Package eventsapi validates a configuration before proposing it.
package events
