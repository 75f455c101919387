package sigv4

// Kind classifies an Error. It determines the AWS error code and the HTTP status.
type Kind uint8

// The kinds of errors.
const (
	Incomplete Kind = iota + 1 // IncompleteSignature, 400: the signature is malformed
	Mismatch                   // SignatureDoesNotMatch, 403: the scope, time or signature is wrong
)

// Error describes why a signature was rejected.
type Error struct {
	Kind    Kind
	Message string // error text for the client
	// Hosts lists the host names that Verify tried. It is nil if the request failed before signatures were compared.
	Hosts []string
}

func (e *Error) Error() string { return e.Message }

func incomplete(message string) error { return &Error{Kind: Incomplete, Message: message} }

func mismatch(message string) error { return &Error{Kind: Mismatch, Message: message} }
