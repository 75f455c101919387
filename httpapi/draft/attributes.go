package draft

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var publishAttributes = wire.Map{JSON: "MessageAttributes", Query: "MessageAttributes", Entry: "entry", Key: "Name", Value: "Value"}

// maxAttributeName is the longest name of a message attribute, in bytes.
const maxAttributeName = 256

// readAttributes reads the message attributes of a publish, sorted by name. For each required member that is absent, it
// calls missing with the member's name prefixed by path, as AWS's request validation would report it.
func readAttributes(in wire.Input, path string, missing func(string)) ([]sns.MessageAttribute, *sns.Error) {
	entries, _ := in.StructMap(publishAttributes)
	var attributes []sns.MessageAttribute
	var refusal *sns.Error
	for _, e := range entries {
		if _, ok := e.Value.Text("DataType"); !ok {
			missing(path + "messageAttributes." + e.Key + ".member.dataType")
			continue
		}
		a, err := readPublishAttribute(e)
		if refusal == nil {
			refusal = err
		}
		attributes = append(attributes, a)
	}
	slices.SortStableFunc(attributes, func(a, b sns.MessageAttribute) int { return strings.Compare(a.Name, b.Name) })
	attributes = slices.CompactFunc(attributes, func(a, b sns.MessageAttribute) bool { return a.Name == b.Name })
	return attributes, refusal
}

// readPublishAttribute reads and checks one attribute (AWS recordings
// test_empty_or_wrong_message_attributes, test_message_attributes_prefixes).
func readPublishAttribute(e wire.Entry) (a sns.MessageAttribute, _ *sns.Error) {
	a.Name = e.Key
	a.DataType, _ = e.Value.Text("DataType")
	text, hasText := e.Value.Text("StringValue")
	blob, hasBlob := e.Value.Blob("BinaryValue")
	base, _, _ := strings.Cut(a.DataType, ".")
	a.Value, a.Binary = []byte(text), base == "Binary"
	wrongField := hasBlob && !hasText
	if a.Binary {
		a.Value, wrongField = blob, hasText && !hasBlob
	}
	return a, checkAttribute(a, wrongField)
}

// ValidAttribute reports whether the attribute is allowed in a published message.
func ValidAttribute(a sns.MessageAttribute) bool {
	return checkAttribute(a, a.Binary != strings.HasPrefix(a.DataType, "Binary")) == nil
}

// checkAttribute validates an attribute. wrongField is true if its value was sent in the field for another type.
func checkAttribute(a sns.MessageAttribute, wrongField bool) *sns.Error {
	if refusal := checkAttributeName(a.Name); refusal != nil {
		return refusal
	}
	base, label, labelled := strings.Cut(a.DataType, ".")
	field := "String"
	if a.Binary {
		field = "Binary"
	}
	switch {
	case base != "String" && base != "Number" && base != "Binary" || labelled && label == "":
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeTypeUnknown, a.Name)
	case wrongField:
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeWrongField, a.Name, base, field)
	case len(a.Value) == 0:
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeValueEmpty, a.Name, base)
	case base == "Number" && !sns.IsNumber(string(a.Value)):
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNotANumber, a.Name)
	case !a.Binary && !sqs.ValidText(a.Value):
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeBadValue)
	}
	return nil
}

func checkAttributeName(name string) *sns.Error {
	for _, c := range name {
		if !IsNameRune(c) && c != '.' {
			return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNameCharacter, fmt.Sprintf("%X", c))
		}
	}
	switch {
	case len(name) > maxAttributeName || name == "":
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNameTooLong)
	case name[0] == '.':
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNameLeadingDot)
	case name[len(name)-1] == '.':
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNameTrailingDot)
	case strings.Contains(name, ".."):
		return sns.Refuse(sns.ParameterValueInvalid, sns.ReasonAttributeNameDoubleDot)
	}
	return nil
}

// IsNameRune reports whether c is allowed at any position in an attribute name or a batch entry ID.
func IsNameRune(c rune) bool {
	return c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c == '-' || c == '_'
}
