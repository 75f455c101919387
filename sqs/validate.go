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

// ValidText reports whether text is UTF-8 of the characters that a message may
// hold: those of XML 1.0 (SQS API reference, SendMessage).
func ValidText(text []byte) bool {
	for len(text) >= 8 {
		w := binary.LittleEndian.Uint64(text)
		// A bit 7 set: not ASCII, or (as the borrow shows) below a space.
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

// validPrefix returns the length of the characters that text begins with, up
// to eight bytes of them and at least one; negative if the first ones are not
// allowed.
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

// firstInvalid is the first character that ValidText refuses in a text that has one. Of what
// is not UTF-8 it is the surrogate that three bytes spell, or else the first byte.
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

// MissingParameterError returns the answer to a request without the parameter.
func MissingParameterError(name string) *Error {
	return Refuse(MissingParameter, ReasonMissingParameter, name)
}

// NoSuchQueue is the answer to any call on a queue that is not there.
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

// ValidateQueueName checks the name of a queue that is to be made; fifo says
// that its FifoQueue attribute is true.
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

// isIdentifier reports whether s is made of letters, digits, hyphens and
// underscores, and of at least one.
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

// ValidateID checks the value of parameter name by ValidID.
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

// BatchTooLong is the answer to a batch whose messages count size bytes
// together, more than MaxMessageSize.
func BatchTooLong(size int) *Error {
	return Refuse(BatchRequestTooLong, ReasonBatchTooLong, MaxMessageSize, size)
}

// ValidateBatchCount checks how many entries a batch request has; entry is the
// Query name of one.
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
