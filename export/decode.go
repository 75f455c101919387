package export

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"unicode/utf8"
)

var errUnfinished = errors.New("the JSON object is not closed")

// messageStart is the prefix of every message line that Write produces.
var messageStart = []byte(`{"type":"` + TypeMessage + `",`)

// decode parses one record. It rejects unknown JSON members, because they may be misspellings.
func decode(text []byte) (Record, error) {
	record, err := recordFor(text)
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	if _, header := record.(*Header); !header { // a newer header should fail on its format number instead
		decoder.DisallowUnknownFields()
	}
	switch err := decoder.Decode(record); {
	case err != nil:
		return nil, explain(err)
	case decoder.InputOffset() < int64(len(text)):
		return nil, errors.New("unexpected text after the JSON object; expected one object per line, with LF or CRLF line endings")
	case !utf8.Valid(text):
		return nil, errors.New("the text is not UTF-8; save the file with UTF-8 encoding")
	}
	return record, record.check()
}

// recordFor returns an empty record of the type given by the "type" member of text.
func recordFor(text []byte) (Record, error) {
	switch start := bytes.TrimLeft(text, " \t"); {
	case bytes.HasPrefix(start, messageStart): // fast path: avoids parsing most lines twice
		return &Message{}, nil
	case bytes.HasPrefix(start, []byte("\x1f\x8b")):
		return nil, errors.New("the file is compressed; decompress it with gunzip")
	case bytes.HasPrefix(start, []byte("[")):
		return nil, errors.New("found a JSON array instead of one object per line; convert it with jq -c '.[]'")
	}
	var head struct {
		Type string `json:"type"`
	}
	if err := json.NewDecoder(bytes.NewReader(text)).Decode(&head); err != nil {
		return nil, explain(err)
	}
	switch head.Type {
	case TypeHeader:
		return &Header{}, nil
	case TypeQueue:
		return &Queue{}, nil
	case TypeMessage:
		return &Message{}, nil
	case TypeTopic:
		return &Topic{}, nil
	case TypeSubscription:
		return &Subscription{}, nil
	case TypeDamaged, TypeOmitted:
		return &Gap{}, nil
	case TypeEnd:
		return &End{}, nil
	}
	return nil, fmt.Errorf(`"type" is %q; expected export, queue, message, topic, subscription, damaged, omitted or end`, head.Type)
}

// explain rewords an encoding/json error for users, without Go type names.
func explain(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errUnfinished
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("invalid JSON: %w", err)
	}
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return errors.New(strings.TrimPrefix(err.Error(), "json: "))
	}
	want := "an integer"
	switch wrong.Type.Kind() {
	case reflect.String, reflect.Slice:
		want = "a string in quotes"
	case reflect.Map, reflect.Struct:
		want = "an object"
	}
	if wrong.Field == "" {
		return fmt.Errorf("found a JSON %s; expected %s", wrong.Value, want)
	}
	return fmt.Errorf("%q has a JSON %s; expected %s", wrong.Field, wrong.Value, want)
}
