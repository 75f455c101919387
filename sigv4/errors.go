package sigv4

// Kind is the class of an Error, by which AWS chooses code and status.
type Kind uint8

// The kinds of errors.
const (
	Incomplete Kind = iota + 1 // IncompleteSignature, 400: it is not well-formed
	Mismatch                   // SignatureDoesNotMatch, 403: scope, time or signature are wrong
)

// Error says why a signature is refused.
type Error struct {
	Kind    Kind
	Message string // for the client
	// Hosts were tried as the one that the client signed; nil if it did not come to that.
	Hosts []string
}

func (e *Error) Error() string { return e.Message }

func incomplete(message string) error { return &Error{Kind: Incomplete, Message: message} }

func mismatch(message string) error { return &Error{Kind: Mismatch, Message: message} }
