package sqs

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"holdfast.internal/internal/pure/unicode15"
)

// ValidText reports whether text is valid UTF-8 with only XML 1.0 characters (SQS API reference, SendMessage).
func ValidText(text []byte) bool {
	for len(text) >= 8 {
		w := binary.LittleEndian.Uint64(text)
		// Test eight bytes at once. A high bit is set if a byte is not ASCII, or is below 0x20 and so borrows.
		if (w|(w-0x2020202020202020))&0x8080808080808080 != 0 {
			n := validPrefix(text)
			if n < 0 {
				return false
			}
			text = text[n:]
			continue
		}
		text = text[8:]
	}
	for len(text) > 0 {
		n := validPrefix(text)
		if n < 0 {
			return false
		}
		text = text[n:]
	}
	return true
}

// validPrefix validates the characters that start in the first eight bytes of text. It returns their length in bytes,
// or -1 if one of them is not allowed.
func validPrefix(text []byte) int {
	n := 0
	for n < len(text) && n < 8 {
		if c := text[n]; c < utf8.RuneSelf {
			if c < ' ' && c != '\t' && c != '\n' && c != '\r' {
				return -1
			}
			n++
			continue
		}
		r, size := utf8.DecodeRune(text[n:])
		if r == utf8.RuneError && size == 1 || r == 0xFFFE || r == 0xFFFF {
			return -1
		}
		n += size
	}
	return n
}

// ValidateBody checks the body of a message, apart from its size.
func ValidateBody(body []byte) *Error {
	if len(body) == 0 {
		return MissingParameterError("MessageBody")
	}
	if !ValidText(body) {
		return Refuse(InvalidMessageContents, ReasonBodyCharacters, fmt.Sprintf("%X", firstInvalid(body)))
	}
	return nil
}

// firstInvalid returns the first character that ValidText rejects; text must contain one. For invalid UTF-8, it returns
// the surrogate code point if the next three bytes encode one, and otherwise the first byte.
func firstInvalid(text []byte) rune {
	r, n := utf8.DecodeRune(text)
	for n < len(text) && ValidText(text[:n]) {
		text = text[n:]
		r, n = utf8.DecodeRune(text)
	}
	switch {
	case r != utf8.RuneError:
		return r
	case len(text) >= 3 && text[0] == 0xED:
		return 0xD000 | rune(text[1]&0x3F)<<6 | rune(text[2]&0x3F)
	}
	return rune(text[0])
}

// MissingParameterError returns the error for a request that lacks the named parameter.
func MissingParameterError(name string) *Error {
	return Refuse(MissingParameter, ReasonMissingParameter, name)
}

// NoSuchQueue returns the error for a call on a queue that does not exist.
func NoSuchQueue() *Error {
	return Refuse(QueueDoesNotExist, ReasonNoSuchQueue)
}

// IsFIFO reports whether a queue of this name is a FIFO queue.
func IsFIFO(name string) bool { return strings.HasSuffix(name, FIFOSuffix) }

// ValidQueueName reports whether a queue of either type may have this name.
func ValidQueueName(name string) bool {
	stem := strings.TrimSuffix(name, FIFOSuffix)
	return len(name) <= MaxQueueName && isIdentifier(stem)
}

// ValidateQueueName checks the name of a new queue. fifo is the value of its FifoQueue attribute.
func ValidateQueueName(name string, fifo bool) *Error {
	switch {
	case name == "":
		return Invalid(ReasonEmptyQueueName)
	case fifo && (!IsFIFO(name) || !ValidQueueName(name)):
		return Invalid(ReasonBadFIFOQueueName)
	case !fifo && (IsFIFO(name) || !ValidQueueName(name)):
		return Invalid(ReasonBadQueueName)
	}
	return nil
}

// ValidBatchEntryID reports whether id may name an entry of a batch.
func ValidBatchEntryID(id string) bool { return len(id) <= MaxBatchEntryID && isIdentifier(id) }

// isIdentifier reports whether s is non-empty and contains only ASCII letters, digits, hyphens and underscores.
func isIdentifier(s string) bool {
	for i := 0; i < len(s); i++ {
		if c := s[i]; !isAlphanumeric(c) && c != '-' && c != '_' {
			return false
		}
	}
	return s != ""
}

// ValidID reports whether id may be a MessageGroupId, MessageDeduplicationId
// or ReceiveRequestAttemptId: 1 to 128 visible ASCII characters.
func ValidID(id string) bool {
	for i := 0; i < len(id); i++ {
		if c := id[i]; c <= ' ' || c > '~' {
			return false
		}
	}
	return id != "" && len(id) <= MaxIDLength
}

// ValidateID returns an error that names the parameter if id fails ValidID.
func ValidateID(name, id string) *Error {
	if ValidID(id) {
		return nil
	}
	return Invalid(ReasonBadID, id, name)
}

// ValidateDelay checks the DelaySeconds of a message.
func ValidateDelay(seconds int64, fifo bool) *Error {
	switch {
	case seconds < 0 || seconds > int64(MaxDelay/time.Second):
		return Invalid(ReasonDelayRange, seconds)
	case fifo && seconds > 0:
		return Invalid(ReasonDelayOnFIFO, seconds)
	}
	return nil
}

// ValidateTags checks tags that are to be added to a queue of this name.
func ValidateTags(queue string, tags []Tag) *Error {
	if len(tags) > MaxTags {
		return tooManyTags(queue)
	}
	for _, t := range tags {
		if err := ValidateTagKey(t.Key); err != nil {
			return err
		}
		if hasPrefixFold(t.Key, "aws:") {
			return Invalid(ReasonTagKeyReserved)
		}
		if !tagText(t.Key) {
			return Invalid(ReasonTagKeyCharacters)
		}
		if utf8.RuneCountInString(t.Value) > MaxTagValue {
			return Invalid(ReasonTagValueLength)
		}
		if !tagText(t.Value) {
			return Invalid(ReasonTagValueCharacters)
		}
	}
	return nil
}

// ValidateTagKey checks the length of a tag's key.
func ValidateTagKey(key string) *Error {
	if n := utf8.RuneCountInString(key); n < 1 || n > MaxTagKey {
		return Invalid(ReasonTagKeyLength)
	}
	return nil
}

func tagText(s string) bool {
	for _, r := range s {
		if !unicode15.IsLetter(r) && !unicode15.IsNumber(r) && !unicode15.IsSpace(r) && !strings.ContainsRune("_.:/=+-@", r) {
			return false
		}
	}
	return true
}

// BatchTooLong returns the error for a batch whose total size in bytes exceeds MaxMessageSize.
func BatchTooLong(size int) *Error {
	return Refuse(BatchRequestTooLong, ReasonBatchTooLong, MaxMessageSize, size)
}

// ValidateBatchCount checks the number of entries in a batch. entry is an entry's name in the Query protocol.
func ValidateBatchCount(entry string, count int) *Error {
	switch {
	case count == 0:
		return Refuse(EmptyBatchRequest, ReasonEmptyBatch, entry)
	case count > MaxBatchEntries:
		return Refuse(TooManyEntriesInBatchRequest, ReasonTooManyEntries, MaxBatchEntries, count)
	}
	return nil
}

// ValidateBatchIDs checks the ids of the entries of a batch request.
func ValidateBatchIDs(ids []string) *Error {
	for _, id := range ids {
		if !ValidBatchEntryID(id) {
			return Refuse(InvalidBatchEntryId, ReasonBadEntryID)
		}
	}
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return Refuse(BatchEntryIdsNotDistinct, ReasonRepeatedEntryID, id)
		}
	}
	return nil
}
