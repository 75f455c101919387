package lambdaworker

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"holdfast.internal/delivery"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sqs"
)

var (
	errMalformedResponse = errors.New("the response is not a JSON object with a valid batchItemFailures list")
	errUnknownItem       = errors.New("an itemIdentifier in batchItemFailures is missing, or is not the ID of a message in the batch")
)

// itemFailures is the batchItemFailures list of a partial batch response.
type itemFailures []struct{ ItemIdentifier string }

// UnmarshalJSON appends to f, so that a duplicate JSON key cannot erase failures that were already listed.
func (f *itemFailures) UnmarshalJSON(list []byte) error {
	var items []struct{ ItemIdentifier string }
	err := json.Unmarshal(list, &items)
	*f = append(*f, items...)
	return err
}

// listsFailures reports whether a response has a non-empty batchItemFailures list.
func listsFailures(response []byte) bool {
	var parsed struct{ BatchItemFailures []json.RawMessage }
	return json.Unmarshal(response, &parsed) == nil && len(parsed.BatchItemFailures) > 0
}

// parseItemFailures returns the messages that a partial batch response reports as failed. An error means that the whole
// batch has failed. Keys match case-insensitively, so a differently capitalized response is not taken for success.
func parseItemFailures(result delivery.InvokeResult, records []record) (map[sqs.MessageID]bool, error) {
	if result.MisspelledKey != "" {
		return nil, fmt.Errorf("the response has the key %q instead of batchItemFailures, so the whole batch has failed", result.MisspelledKey)
	}
	if len(bytes.TrimSpace(result.Response)) == 0 {
		return nil, nil
	}
	var parsed struct{ BatchItemFailures itemFailures }
	if json.Unmarshal(result.Response, &parsed) != nil {
		return nil, errMalformedResponse
	}
	if len(parsed.BatchItemFailures) == 0 {
		return nil, nil
	}
	inBatch := make(map[sqs.MessageID]bool, len(records))
	for _, r := range records {
		inBatch[r.id] = true
	}
	failed := map[sqs.MessageID]bool{}
	for _, item := range parsed.BatchItemFailures {
		id, ok := wire.ParseUUID(item.ItemIdentifier)
		if !ok || !inBatch[id] {
			return nil, errUnknownItem
		}
		failed[id] = true
	}
	return failed, nil
}
