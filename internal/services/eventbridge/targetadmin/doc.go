// Package targetadmin has what the admin parts of event buses and schedules share: the condition of a
// target, paginated responses, and scans that release the state machine's lock as they go.
package targetadmin
