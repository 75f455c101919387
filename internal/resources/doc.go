// Package resources reads a file of declared roles, queues, topics, functions, subscriptions, event source
// mappings, alarms, event buses with their rules, and schedules, and makes a cluster match it.
//
// [Parse] validates the whole file with the API's own checks and needs no cluster. [Apply] then uses ordinary
// AWS actions, so authorization, quotas and the audit log apply as they do to any client. It reads
// each resource, writes only what differs, and deletes no resource. Any number of callers may apply the
// same file at the same time. docs/resources.md describes the format.
package resources
