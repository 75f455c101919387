// Package wire gives actions a protocol-independent view of their requests and responses. Packages awsjson and awsquery
// implement its Input and Output.
//
// Scalars have the same names in both protocols, but lists and maps do not. JSON has one member for the whole
// collection. Query repeats a flattened element in SQS, and nests the elements in one member in SNS (API references,
// request and response parameters).
package wire

// List holds the names of a list member in each protocol.
type List struct {
	JSON   string // member name in the JSON protocol
	Query  string // element name in the Query protocol, or the enclosing member's name if Member is set
	Member string // element name within the enclosing member; empty if the list is flattened
}

// Map holds the names of a string-keyed map member in each protocol.
type Map struct {
	JSON  string // member name in the JSON protocol
	Query string // entry name in the Query protocol, or the enclosing member's name if Entry is set
	Entry string // entry name within the enclosing member; empty if the map is flattened
	Key   string // name of the key within a Query entry
	Value string // name of the value within a Query entry
}

// Pair is an entry in a map of strings.
type Pair struct{ Key, Value string }

// Entry is an entry of a map of structures.
type Entry struct {
	Key   string
	Value Input
}

// ReadError explains why a request cannot be parsed. Its message is sent to the client.
type ReadError string

func (e ReadError) Error() string { return string(e) }

// Input is one structure in a request. Its methods return false for an absent member; an empty value counts as present.
// A value of the wrong type also counts as absent, and Err then returns the type error.
type Input interface {
	// Text returns a scalar's text, as a copy that may be kept.
	Text(name string) (string, bool)
	// Bytes is like Text without the copy, so the bytes are valid only as long as the request is. They may contain a
	// lone surrogate, which the caller must reject.
	Bytes(name string) ([]byte, bool)
	// Int returns a whole number.
	Int(name string) (int64, bool)
	// Blob returns a base64-decoded value, as a copy that may be kept.
	Blob(name string) ([]byte, bool)
	// Texts returns a list of strings.
	Texts(l List) ([]string, bool)
	// Structs returns a list of structures.
	Structs(l List) ([]Input, bool)
	// TextMap returns a map of strings in request order. A repeated key appears once; which of its values wins depends
	// on the protocol.
	TextMap(m Map) ([]Pair, bool)
	// StructMap returns a map of structures in request order. Repeated keys are not merged.
	StructMap(m Map) ([]Entry, bool)
	// Err returns the first type error that any reader of this request found.
	Err() error
}

// Output writes one response. Each Open call needs a matching Close. An empty flattened list or map must not be opened,
// because AWS omits such members.
type Output interface {
	Text(name, value string)
	Bytes(name string, text []byte)
	Int(name string, value int64)
	Bool(name string, value bool)
	// Blob writes bytes in base64.
	Blob(name string, value []byte)
	// Hex writes a digest in lower-case hexadecimal.
	Hex(name string, digest [16]byte)
	// UUID writes an id in the form of RFC 9562.
	UUID(name string, id [16]byte)

	// OpenMember begins a member that is a structure.
	OpenMember(name string)
	CloseMember(name string)

	OpenList(l List)
	// Item adds a string to the open list.
	Item(l List, text string)
	// OpenStruct adds a structure to the open list.
	OpenStruct(l List)
	CloseStruct(l List)
	CloseList(l List)

	OpenMap(m Map)
	// Pair adds a string entry to the open map.
	Pair(m Map, key, value string)
	// PairInt adds a whole number, as text, to the open map.
	PairInt(m Map, key string, value int64)
	// OpenEntry adds a structure to the open map.
	OpenEntry(m Map, key string)
	CloseEntry(m Map)
	CloseMap(m Map)
}
