// Package audit records who did what, from where and with what outcome, as JSON lines with the fields of AWS
// CloudTrail. The API port and the admin port share one Log.
//
// Requests never wait for the log. Lines collect in a bounded backlog, which a single goroutine writes out. Events that
// do not fit are counted, and the log records the gap once writing works again. Successful data events are
// written in batches, a few milliseconds late.
//
// The ports decide what an Event contains, and never include a message body, secret or token. This package also strips
// credentials and query strings from URLs and truncates long strings.
package audit
