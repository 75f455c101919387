// Package policy has the rules of access policies in the language of IAM: who may do
// what to a queue or topic. It is pure: the answer depends on the document and
// the request alone, so it can be used while log entries are applied.
//
// What is not understood never allows: Parse refuses a document with an unknown
// member, operator or version as a whole, and whoever has no Document treats the
// policy as one that allows nothing.
//
// Decide is for clients while access is enforced, and runs at the edge. Document.Evaluate knows
// accounts only; it decides the deliveries of topics in apply, so it, Parse and the operators
// change only behind a state version. A stored policy also keeps the semantics under which it
// was set: see Document.Legacy.
//
//	document.go                            parsing
//	evaluate.go condition.go operators.go  what one document says
//	values.go variables.go                 the values of conditions; policy variables
//	budget.go                              the cost limit of a decision
//	legacy.go                              the semantics of earlier releases, and how they differ
//	warnings.go names.go                   what in a policy cannot match
//	identity.go                            callers, and the policies of users
//	decide.go facts.go                     what all policies say together; condition keys
//	endpoint.go                            a Deny of an sns:Endpoint covers its other spellings
//	strict.go                              what is refused of new policies only
//	queue.go topic.go                      what each service accepts, AddPermission and RemovePermission
//	edit.go                                changing statements, with the rest left as it was written
//	delivery.go cache.go                   whether a queue takes what a topic sends
//
// To sqs and sns a policy is a text, which they store and replace by comparison.
package policy
