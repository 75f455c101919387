package sns

// Payload is a message as filter policies see it. Attributes and body are taken
// apart when the first policy looks at them, and only once.
type Payload struct {
	attributes []PayloadAttribute
	body       string
	views      [2]view // by FilterScope
	work       int
	examined   int
}

// PayloadAttribute is a message attribute. Those of the type Binary are not
// looked at.
type PayloadAttribute struct {
	Name     string
	DataType string // with its label, as in "Number.int" or "String.Array"
	Value    string
}

// view is one way to see a message.
type view struct {
	document *document     // nil: not looked at yet, or unfit
	unfit    FilterOutcome // Matched if it is fit
}

// NewPayload returns a message for filter policies; body is the text for the
// protocol of the subscriptions at hand, which MessageStructure may make
// different ones.
func NewPayload(attributes []PayloadAttribute, body string) *Payload {
	return &Payload{attributes: attributes, body: body}
}

// document returns what the scope looks at, or why no policy can match it.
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

// size returns the number of bytes that a scope looks at.
func (m *Payload) size(scope FilterScope) (size int) {
	if scope == MessageBodyScope {
		return len(m.body)
	}
	for i := range m.attributes {
		size += len(m.attributes[i].Name) + len(m.attributes[i].Value)
	}
	return size
}

// Work returns how many values the evaluations of this message have looked at so
// far, more for long ones and for many patterns, and one for each evaluation. It is
// the same on every replica, but Examined is a better measure of their time.
func (m *Payload) Work() int { return m.work }

// Examined returns how many bytes the evaluations of this message have examined so far. Each value
// and each comparison counts as a few bytes more, and parsing does not count. It is the same on every
// replica, and in proportion to the time that they took.
func (m *Payload) Examined() int { return m.examined }
