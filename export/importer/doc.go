// Package importer sends an export to a broker, through the API of SQS and SNS.
//
// The file is read twice: first whole, so that nothing is sent of one that is cut off or
// mistyped, then for its messages. These go one batch after the other, which keeps their
// order and leaves one batch in doubt after a crash. A journal notes how far each queue is;
// all other steps can be repeated.
package importer
