package courier

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// maxErrorMessage is the number of bytes of the handler's error message that a dead letter carries.
const maxErrorMessage = 1024

// failure describes an event that a function will not get again.
type failure struct {
	name        string // of the function, with any qualifier
	message     *raftfsm.Rendered
	at          sns.Time
	condition   string
	invocations int    // calls in which the handler failed
	detail      string // describes the handler error; empty if this attempt did not call the function
	response    []byte // the beginning of the handler's response
}

// record returns Lambda's invocation record (AWS recording test_assess_lambda_destination_invocation).
func (f *failure) record(functionARN string) *sns.Message {
	type requestContext struct {
		RequestID   string `json:"requestId"`
		FunctionARN string `json:"functionArn"`
		Condition   string `json:"condition"`
		Invocations int    `json:"approximateInvokeCount"`
	}
	type responseContext struct {
		StatusCode      int    `json:"statusCode"`
		ExecutedVersion string `json:"executedVersion"`
		FunctionError   string `json:"functionError"`
	}
	_, qualifier, _ := strings.Cut(f.name, ":")
	qualifier = cmp.Or(qualifier, "$LATEST")
	r := struct {
		Version         string           `json:"version"`
		Timestamp       string           `json:"timestamp"`
		RequestContext  requestContext   `json:"requestContext"`
		RequestPayload  any              `json:"requestPayload"`
		ResponseContext *responseContext `json:"responseContext,omitempty"`
		ResponsePayload any              `json:"responsePayload,omitempty"`
	}{
		Version: "1.0", Timestamp: time.UnixMilli(int64(f.at)).UTC().Format("2006-01-02T15:04:05.000Z"),
		RequestContext: requestContext{f.message.Message.ID.String(), functionARN + ":" + qualifier, f.condition, f.invocations},
		RequestPayload: jsonOr(f.message.Content, string(f.message.Content)),
	}
	if f.detail != "" {
		r.ResponseContext = &responseContext{http.StatusOK, qualifier, "Unhandled"}
		r.ResponsePayload = jsonOr(f.response, map[string]string{"errorMessage": f.detail})
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(r) // every raw member is valid JSON
	return &sns.Message{Text: bytes.TrimSpace(text.Bytes())}
}

// jsonOr returns text as a JSON value if it is one, and otherwise the fallback.
func jsonOr(text []byte, fallback any) any {
	if json.Valid(text) && utf8.Valid(text) {
		return json.RawMessage(text)
	}
	return fallback
}

// deadLetter returns the event with Lambda's error attributes (AWS recording test_dead_letter_queue).
func (f *failure) deadLetter() *sns.Message {
	var response struct{ ErrorMessage string }
	_ = json.Unmarshal(f.response, &response) // any other response is described by detail
	text := cmp.Or(response.ErrorMessage, f.detail, f.condition)
	text = strings.Map(func(r rune) rune {
		if sqs.ValidText(utf8.AppendRune(nil, r)) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(text[:min(len(text), maxErrorMessage)], ""))
	code := http.StatusOK // Lambda's status for a handler error
	if f.invocations == 0 {
		code = http.StatusTooManyRequests
	}
	return &sns.Message{Text: f.message.Content, Attributes: []sns.MessageAttribute{
		{Name: "ErrorCode", DataType: "Number", Value: []byte(strconv.Itoa(code))},
		{Name: "ErrorMessage", DataType: "String", Value: []byte(text)},
		{Name: "RequestID", DataType: "String", Value: []byte(f.message.Message.ID.String())},
	}}
}

// original returns the message as it was published. It stands in for a record or dead letter that is too large.
func (f *failure) original() *sns.Message {
	m := &f.message.Message
	return &sns.Message{Subject: m.Subject, Text: m.TextFor(sns.Lambda), Attributes: m.Attributes}
}
