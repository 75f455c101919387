// Package policy parses and evaluates access policies in the IAM policy language, which control who may do what to a
// queue or topic. It is pure: a decision depends only on the document and the request, so policies can be evaluated
// while log entries are applied.
//
// The package fails closed. Parse rejects the whole document if it has an unknown element, operator or version, and
// callers treat a policy that does not parse as allowing nothing.
//
// Decide authorizes client requests while access control is enforced, and the deliveries of targets that act as a role.
// Document.Evaluate distinguishes accounts but not users, and decides other deliveries. Both run during apply, so any
// change to them, to parsing or to the operators must be gated on a state version. A stored policy also keeps the
// semantics under which it was set: see Document.Legacy.
//
//	document.go                            parsing
//	evaluate.go condition.go operators.go  evaluating one document
//	values.go variables.go                 condition values; policy variables
//	budget.go                              the cost limit of a decision
//	legacy.go                              the semantics of earlier releases, and how they differ
//	warnings.go names.go                   finding parts of a policy that can never match
//	identity.go trust.go                   callers and identity-based policies; trust policies
//	decide.go facts.go                     combining all applicable policies; condition keys
//	endpoint.go                            applying a Deny on sns:Endpoint to equivalent spellings
//	strict.go                              checks that apply only to new policies
//	queue.go topic.go                      each service's validation, AddPermission and RemovePermission
//	edit.go                                changing statements while preserving the rest of the text
//	delivery.go cache.go                   whether a queue accepts a delivery from a topic
//
// Packages sqs and sns treat a policy as an opaque string, which they store and update by compare-and-swap.
package policy
