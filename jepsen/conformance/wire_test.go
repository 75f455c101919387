package conformance

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// in holds request parameters under their names in the AWS API model. A value is a string, int, bool, []byte (a blob),
// []string, in, []in, map[string]string, or nil for a JSON null.
type in map[string]any

// tree is the output of a response, normalized to the structure of the JSON protocol.
type tree map[string]any

// wire is a wire protocol: AWS JSON or Query.
type wire string

const (
	jsonWire  wire = "json"
	queryWire wire = "query"
)

// request is one HTTP request, before it is rendered.
type request struct {
	method string // POST unless given
	path   string // "/" unless given; may hold a query string
	host   string // Host header, if it differs from the endpoint
	header map[string]string
	body   []byte
}

// response is an HTTP response, parsed into a form common to both protocols.
type response struct {
	wire   wire
	status int
	header http.Header
	body   []byte
	out    tree // output of a 2xx response

	// Fields of an error response:
	kind    string // JSON: __type
	code    string // Query: Code; JSON: from x-amzn-query-error
	fault   string // Sender or Receiver
	message string
	detail  bool // XML: whether an empty Detail element is present

	requestID string // request ID in the XML body
	result    bool   // XML: whether a result element is present
}

// render builds the request for an action.
func (w wire) render(action string, members in) request {
	if w == queryWire {
		form := renderForm(action, members)
		return request{
			method: http.MethodPost,
			header: map[string]string{"Content-Type": "application/x-www-form-urlencoded; charset=utf-8"},
			body:   []byte(form.Encode()),
		}
	}
	return request{
		method: http.MethodPost,
		header: map[string]string{
			"Content-Type":      "application/x-amz-json-1.0",
			"X-Amz-Target":      "AmazonSQS." + action,
			"x-amzn-query-mode": "true",
		},
		body: renderJSON(members),
	}
}

func renderJSON(members in) []byte {
	if members == nil {
		members = in{}
	}
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(members); err != nil {
		panic(fmt.Sprintf("conformance: render %v: %v", members, err))
	}
	return body.Bytes()
}

// flattened maps list and map parameters to their names in the Query protocol.
var flattened = map[string]string{
	"AWSAccountIds":               "AWSAccountId",
	"Actions":                     "ActionName",
	"AttributeNames":              "AttributeName",
	"Attributes":                  "Attribute",
	"BinaryListValues":            "BinaryListValue",
	"MessageAttributeNames":       "MessageAttributeName",
	"MessageAttributes":           "MessageAttribute",
	"MessageSystemAttributeNames": "MessageSystemAttributeName",
	"MessageSystemAttributes":     "MessageSystemAttribute",
	"StringListValues":            "StringListValue",
	"TagKeys":                     "TagKey",
	"Tags":                        "Tag",
	"tags":                        "Tag",
}

func renderForm(action string, members in) url.Values {
	form := url.Values{"Action": {action}, "Version": {"2012-11-05"}}
	for _, name := range sortedKeys(members) {
		flat := flattened[name]
		if name == "Entries" {
			flat = action + "RequestEntry"
		}
		addForm(form, "", name, flat, members[name])
	}
	return form
}

func addForm(form url.Values, prefix, name, flat string, value any) {
	switch v := value.(type) {
	case nil: // omit the parameter
	case string:
		form.Set(prefix+name, v)
	case int:
		form.Set(prefix+name, strconv.Itoa(v))
	case bool:
		form.Set(prefix+name, strconv.FormatBool(v))
	case []byte:
		form.Set(prefix+name, base64.StdEncoding.EncodeToString(v))
	case []string:
		for i, text := range v {
			form.Set(fmt.Sprintf("%s%s.%d", prefix, flat, i+1), text)
		}
	case [][]byte:
		for i, blob := range v {
			form.Set(fmt.Sprintf("%s%s.%d", prefix, flat, i+1), base64.StdEncoding.EncodeToString(blob))
		}
	case map[string]string:
		key := "Name"
		if flat == "Tag" {
			key = "Key"
		}
		for i, name := range sortedKeys(v) {
			form.Set(fmt.Sprintf("%s%s.%d.%s", prefix, flat, i+1, key), name)
			form.Set(fmt.Sprintf("%s%s.%d.Value", prefix, flat, i+1), v[name])
		}
	case in: // a map of message attributes
		for i, name := range sortedKeys(v) {
			form.Set(fmt.Sprintf("%s%s.%d.Name", prefix, flat, i+1), name)
			for field, value := range v[name].(in) {
				addForm(form, fmt.Sprintf("%s%s.%d.Value.", prefix, flat, i+1), field, flattened[field], value)
			}
		}
	case []in: // batch entries
		for i, entry := range v {
			for field, value := range entry {
				addForm(form, fmt.Sprintf("%s%s.%d.", prefix, flat, i+1), field, flattened[field], value)
			}
		}
	default:
		panic(fmt.Sprintf("conformance: member %s has a %T", name, value))
	}
}

// do sends r to the broker at endpoint and parses the response in protocol w.
func (w wire) do(client *http.Client, endpoint string, r request) (response, error) {
	path := r.path
	if path == "" {
		path = "/"
	}
	method := r.method
	if method == "" {
		method = http.MethodPost
	}
	httpRequest, err := http.NewRequest(method, endpoint+path, bytes.NewReader(r.body))
	if err != nil {
		return response{}, err
	}
	for name, value := range r.header {
		httpRequest.Header.Set(name, value)
	}
	if r.host != "" {
		httpRequest.Host = r.host
	}
	resp, err := client.Do(httpRequest)
	if err != nil {
		return response{}, err
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return response{}, err
	}
	return w.parse(resp.StatusCode, resp.Header, body)
}

// parse parses a response. An error means that no SDK could parse it either.
func (w wire) parse(status int, header http.Header, body []byte) (response, error) {
	a := response{wire: w, status: status, header: header, body: body}
	var err error
	switch {
	case w == jsonWire:
		err = a.parseJSON()
	case w == snsWire:
		err = a.parseXML(snsNamespace, foldSNS)
	case status == http.StatusNotFound && bytes.Contains(body, []byte("<UnknownOperationException")):
	default:
		err = a.parseXML(queryNamespace, fold)
	}
	if err != nil {
		return a, fmt.Errorf("read the %s answer %d %q: %w", w, status, clip(body), err)
	}
	return a, nil
}

func (a *response) parseJSON() error {
	if len(a.body) > 0 {
		if err := json.Unmarshal(a.body, &a.out); err != nil {
			return err
		}
	}
	if a.status < 300 {
		return nil
	}
	a.kind, _ = a.out["__type"].(string)
	a.message, _ = a.out["message"].(string)
	if text, ok := a.out["Message"].(string); ok {
		a.message = text
	}
	a.code, a.fault, _ = strings.Cut(a.header.Get("x-amzn-query-error"), ";")
	return nil
}

// element is a node of an XML response.
type element struct {
	name     string
	space    string
	text     string
	children []element
}

func (e element) child(name string) (element, bool) {
	i := slices.IndexFunc(e.children, func(c element) bool { return c.name == name })
	if i < 0 {
		return element{}, false
	}
	return e.children[i], true
}

func (e element) textOf(name string) string {
	c, _ := e.child(name)
	return c.text
}

const queryNamespace = "http://queue.amazonaws.com/doc/2012-11-05/"

// parseXML parses an XML response in the given namespace. fold converts the result element to a tree.
func (a *response) parseXML(namespace string, fold func(element) tree) error {
	root, err := parseElement(a.body)
	if err != nil {
		return err
	}
	if root.space != namespace {
		return fmt.Errorf("the namespace is %q", root.space)
	}
	if root.name == "ErrorResponse" {
		return a.parseError(root)
	}
	action, ok := strings.CutSuffix(root.name, "Response")
	if !ok {
		return fmt.Errorf("the root element is %s", root.name)
	}
	metadata, _ := root.child("ResponseMetadata")
	a.requestID = metadata.textOf("RequestId")
	var result element
	if result, a.result = root.child(action + "Result"); a.result {
		a.out = fold(result)
	}
	return nil
}

func (a *response) parseError(root element) error {
	e, ok := root.child("Error")
	if !ok {
		return errors.New("an ErrorResponse without Error")
	}
	a.code, a.message, a.fault = e.textOf("Code"), e.textOf("Message"), e.textOf("Type")
	a.requestID = root.textOf("RequestId")
	var detail element
	if detail, a.detail = e.child("Detail"); detail.text != "" || len(detail.children) > 0 {
		return errors.New("a Detail that is not empty")
	}
	return nil
}

func parseElement(text []byte) (element, error) {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	stack := []element{{}}
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return element{}, err
		}
		switch token := token.(type) {
		case xml.StartElement:
			stack = append(stack, element{name: token.Name.Local, space: token.Name.Space})
		case xml.CharData:
			stack[len(stack)-1].text += string(token)
		case xml.EndElement:
			done := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			stack[len(stack)-1].children = append(stack[len(stack)-1].children, done)
		}
	}
	if len(stack[0].children) != 1 {
		return element{}, fmt.Errorf("%d root elements", len(stack[0].children))
	}
	return stack[0].children[0], nil
}

// fold turns a result element into the tree that the JSON protocol would give.
func fold(result element) tree {
	out := tree{}
	for _, c := range result.children {
		switch {
		case c.name == "QueueUrl" && result.name == "ListQueuesResult":
			appendTo(out, "QueueUrls", c.text)
		case c.name == "QueueUrl" && result.name == "ListDeadLetterSourceQueuesResult":
			appendTo(out, "queueUrls", c.text)
		case c.name == "Attribute":
			putIn(out, "Attributes", c.textOf("Name"), c.textOf("Value"))
		case c.name == "Tag":
			putIn(out, "Tags", c.textOf("Key"), c.textOf("Value"))
		case c.name == "MessageAttribute":
			value, _ := c.child("Value")
			putIn(out, "MessageAttributes", c.textOf("Name"), map[string]any(fold(value)))
		case c.name == "Message" && len(c.children) > 0:
			appendTo(out, "Messages", map[string]any(fold(c)))
		case c.name == "BatchResultErrorEntry":
			appendTo(out, "Failed", map[string]any(fold(c)))
		case c.name == "ListMessageMoveTasksResultEntry":
			appendTo(out, "Results", map[string]any(fold(c)))
		case strings.HasSuffix(c.name, "BatchResultEntry"):
			appendTo(out, "Successful", map[string]any(fold(c)))
		case c.name == "SenderFault":
			out[c.name] = c.text == "true"
		default:
			out[c.name] = c.text
		}
	}
	return out
}

func appendTo(out tree, member string, value any) {
	list, _ := out[member].([]any)
	out[member] = append(list, value)
}

func putIn(out tree, member, name string, value any) {
	entries, _ := out[member].(map[string]any)
	if entries == nil {
		entries = map[string]any{}
		out[member] = entries
	}
	entries[name] = value
}

// at returns the value at a path of member names and list indexes, or nil if there is none.
func (t tree) at(path ...any) any {
	var here any = map[string]any(t)
	for _, step := range path {
		switch step := step.(type) {
		case string:
			members, _ := here.(map[string]any)
			here = members[step]
		case int:
			list, _ := here.([]any)
			if step >= len(list) {
				return nil
			}
			here = list[step]
		}
	}
	return here
}

// text returns the string at path, or "" if it is absent.
func (t tree) text(path ...any) string {
	text, _ := t.at(path...).(string)
	return text
}

// number returns the number at path as a string, which is how the Query protocol sends it, or "" if it is absent.
func (t tree) number(path ...any) string {
	if n, ok := t.at(path...).(float64); ok {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return t.text(path...)
}

// list returns the list of structures at path.
func (t tree) list(path ...any) []tree {
	values, _ := t.at(path...).([]any)
	var list []tree
	for _, value := range values {
		members, _ := value.(map[string]any)
		list = append(list, members)
	}
	return list
}

// texts returns the list of strings at path.
func (t tree) texts(path ...any) []string {
	values, _ := t.at(path...).([]any)
	var list []string
	for _, value := range values {
		text, _ := value.(string)
		list = append(list, text)
	}
	return list
}

// names returns the sorted keys of the structure at path.
func (t tree) names(path ...any) []string {
	members, _ := t.at(path...).(map[string]any)
	return sortedKeys(members)
}

func sortedKeys[V any, M ~map[string]V](m M) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

func clip(text []byte) []byte {
	if len(text) > 600 {
		return append(slices.Clone(text[:600]), "…"...)
	}
	return text
}
