// Package targetadmin holds the code shared by the admin APIs of event buses and schedules: target health, paginated
// responses, and scans that periodically release the state machine's lock.
package targetadmin
