package sns

// Payload is a message prepared for filter policies. Its attributes and body are parsed lazily, at most once.
type Payload struct {
	attributes []PayloadAttribute
	body       string
	views      [2]view // indexed by FilterScope
	work       int
	examined   int
}

// PayloadAttribute is a message attribute. Filter policies ignore Binary attributes.
type PayloadAttribute struct {
	Name     string
	DataType string // including any label, as in "Number.int" or "String.Array"
	Value    string
}

// view is the cached result of parsing a message for one FilterScope.
type view struct {
	document *document     // nil if not parsed yet, or if the message cannot be filtered
	unfit    FilterOutcome // why no policy can match the message; Matched if there is no such reason
}

// NewPayload prepares a message for filter policies. body is the text for the protocol of the subscriptions being
// evaluated, since MessageStructure can give each protocol a different text.
func NewPayload(attributes []PayloadAttribute, body string) *Payload {
	return &Payload{attributes: attributes, body: body}
}

// document returns the parsed attributes or body for a scope, or the reason why no policy can match them.
func (m *Payload) document(scope FilterScope) (*document, FilterOutcome) {
	v := &m.views[scope]
	if v.document == nil && v.unfit == Matched {
		*v = m.look(scope)
	}
	return v.document, v.unfit
}

func (m *Payload) look(scope FilterScope) view {
	if scope == MessageAttributesScope {
		if len(m.attributes) == 0 {
			return view{unfit: FilteredOutNoMessageAttributes}
		}
		if d, ok := parseAttributes(m.attributes); ok {
			return view{document: d}
		}
		return view{unfit: FilteredOutInvalidAttributes}
	}
	if d, ok := parseBody(m.body); ok {
		return view{document: d}
	}
	return view{unfit: FilteredOutInvalidMessageBody}
}

// size returns the size in bytes of the body or the attributes, depending on the scope.
func (m *Payload) size(scope FilterScope) (size int) {
	if scope == MessageBodyScope {
		return len(m.body)
	}
	for i := range m.attributes {
		size += len(m.attributes[i].Name) + len(m.attributes[i].Value)
	}
	return size
}

// Work returns the cost of the evaluations of this message so far: one per evaluation and one per value inspected, or
// more for long values and many patterns. It is the same on every replica, but Examined tracks CPU time better.
func (m *Payload) Work() int { return m.work }

// Examined returns how many bytes the evaluations of this message have examined so far. Each value and each comparison
// adds a few bytes, and parsing does not count. It is the same on every replica, and proportional to the CPU time
// spent.
func (m *Payload) Examined() int { return m.examined }
