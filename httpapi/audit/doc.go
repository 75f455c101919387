// Package audit writes who did what, from where and with which outcome, as lines of
// JSON with the fields of AWS CloudTrail. The API port and the admin port share one
// Log.
//
// No request waits for it. Lines gather in a bounded backlog, which one goroutine
// writes. What finds no room there is counted, and the log tells of the gap once it can
// be written again.
//
// The ports choose what an Event holds, and give it no body, secret or token. This
// package cuts credentials and queries out of URLs and bounds the length of texts.
package audit
