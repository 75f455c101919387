// Package eventbridge has no code. The packages below it are EventBridge and EventBridge Scheduler:
//
//   - events, eventsapi, eventsadmin: the state, AWS API and admin routes of buses and rules.
//   - eventformat and eventrule: the JSON of an event, and rule matching and input transformation.
//   - scheduler, schedulerapi, scheduleradmin: the state, AWS API and admin routes of schedules.
//   - calendar evaluates at, rate and cron expressions. timerworker fires what is due, through the interface in timer.
//   - targetapi and targetadmin: what rules and schedules share about their targets.
//
// Package sns, at the top of the module, has the pattern language and delivers to the targets.
package eventbridge
