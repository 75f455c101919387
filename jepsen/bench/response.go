package bench

import "bytes"

// fields holds the markers for extracting values from a JSON or XML response. A value follows its field name and the
// open delimiter, and is terminated by the end delimiter.
type fields struct{ handle, body, queueURL, open, end []byte }

var (
	jsonFields = fields{[]byte(`"ReceiptHandle":`), []byte(`"Body":`), []byte(`"QueueUrl":`), []byte(`"`), []byte(`"`)}
	xmlFields  = fields{[]byte("<ReceiptHandle>"), []byte("<Body>"), []byte("<QueueUrl>"), nil, []byte("<")}
)

func fieldsOf(protocol string) *fields {
	if protocol == JSON {
		return &jsonFields
	}
	return &xmlFields
}

// find returns the first value of field in the response and the bytes after it, or nil if the field is absent.
func (f *fields) find(response, field []byte) (value, rest []byte) {
	i := bytes.Index(response, field)
	if i < 0 {
		return nil, nil
	}
	response = bytes.TrimLeft(response[i+len(field):], " ")
	if !bytes.HasPrefix(response, f.open) {
		return nil, nil
	}
	response = response[len(f.open):]
	end := bytes.Index(response, f.end)
	if end < 0 {
		return nil, nil
	}
	return response[:end], response[end:]
}

// handles appends the receipt handles in a response to into, and returns the extended slice.
func (f *fields) handles(into [][]byte, response []byte) [][]byte {
	for {
		handle, rest := f.find(response, f.handle)
		if handle == nil {
			return into
		}
		into = append(into, handle)
		response = rest
	}
}

// oddHandles is like handles, but includes only messages whose body begins with an odd number.
func (f *fields) oddHandles(into [][]byte, response []byte) [][]byte {
	for {
		handle, rest := f.find(response, f.handle)
		if handle == nil {
			return into
		}
		if n, ok := f.stamp(rest); ok && n%2 == 1 {
			into = append(into, handle)
		}
		response = rest
	}
}

// stamp returns the number at the start of the first message body in a response.
func (f *fields) stamp(response []byte) (uint64, bool) {
	body, _ := f.find(response, f.body)
	return parseStamp(body)
}

// parseStamp returns the number at the start of a message body.
func parseStamp(body []byte) (uint64, bool) {
	if len(body) < stampSize {
		return 0, false
	}
	var n uint64
	for _, c := range body[:stampSize] {
		switch {
		case '0' <= c && c <= '9':
			n = n<<4 | uint64(c-'0')
		case 'a' <= c && c <= 'f':
			n = n<<4 | uint64(c-'a'+10)
		default:
			return 0, false
		}
	}
	return n, true
}
