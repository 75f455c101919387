// Package events is the replicated state of EventBridge: event buses, rules, targets and the timers
// of scheduled rules. It is pure.
//
// Package sns delivers. A bus is one of its internal topics, and a target is a subscription of that
// topic. During a fan-out, sns asks this package whether an event matches a target's rule, and with
// what body it is sent, so PutEvents is no command of this package.
//
// Package eventsapi validates a configuration before proposing it.
package events
