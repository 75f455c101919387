// Package importer sends an export to a broker through the SQS and SNS APIs.
//
// The file is read twice: first to validate it, so that nothing is sent from a truncated or malformed file, and then to
// send the messages. Batches are sent one at a time, which preserves message order and leaves at most one batch in
// doubt after a crash. A journal records the progress of each queue; all other steps are idempotent.
package importer
