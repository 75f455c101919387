// Package sqs is the part of the replicated state machine that holds queues.
//
// It is a pure function: State.Apply takes a Moment (cluster time and the replicated rules) and a command, and returns
// a result and events. It starts no goroutines, takes no locks, does no I/O, reads no clock and uses no randomness, so
// every replica that applies the same commands holds the same queues.
//
// Names follow the Amazon SQS API reference. Each command is named after its action, and the batch form covers both
// variants (SendMessage is a SendMessageBatch of one entry). Message content is stored elsewhere: State knows only a
// body's number and size, and never sees its bytes.
package sqs
