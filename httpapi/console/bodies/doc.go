// Package bodies turns message bodies into readable text. It unwraps base64, compression and SNS envelopes, and indents
// JSON without interpreting its values, so that numbers, key order and duplicate keys stay as they were sent.
//
// The input is controlled by anyone who may send a message, so the package does no I/O, bounds all its work, and
// returns only plain text.
package bodies
