// Package words turns the state machines' errors into messages for clients, using AWS's wording where it is known,
// oddities included. An error consists only of a code, a reason and arguments, and is identical on every replica. Its
// message is produced by the responding node and may change between releases.
//
// Each service has one table of messages, as in sqs.go and sns.go. In a message, {0}, {1} and so on stand for the
// arguments. Named placeholders in braces are explained in the service's file.
package words
