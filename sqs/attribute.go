package sqs

// AttributeName is the AWS name of a queue attribute.
type AttributeName string

// Attribute is a settable queue attribute in canonical form: Value is exactly the text that GetQueueAttributes returns
// (numbers without leading zeros, lower-case booleans, compact JSON). Redrive policies are parsed before the command is
// proposed, and their parsed form accompanies the text.
type Attribute struct {
	Name         AttributeName
	Value        string              // empty clears the attribute
	Redrive      *RedrivePolicy      // parsed Value of a non-empty RedrivePolicy
	RedriveAllow *RedriveAllowPolicy // parsed Value of a non-empty RedriveAllowPolicy
}
