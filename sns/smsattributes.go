package sns

import (
	"slices"
	"strconv"
	"strings"
)

// SetSMSAttributes stores an account's SMS settings.
type SetSMSAttributes struct {
	Account    string
	Attributes []Attribute // checked by ValidateSMSAttribute, sorted by name
}

// Target implements Command.
func (c SetSMSAttributes) Target() TopicKey { return TopicKey{Account: c.Account} }

func (c SetSMSAttributes) apply(s *State, _ Moment) (Result, *Error) {
	i, ok := s.findSMS(c.Account)
	if !ok {
		s.sms = slices.Insert(s.sms, i, smsAttributes{account: c.Account})
	}
	for _, a := range c.Attributes {
		s.sms[i].attributes = s.sms[i].attributes.with(a.Name, a.Value)
	}
	return Done{}, nil
}

// GetSMSAttributes reads all SMS settings of an account.
type GetSMSAttributes struct{ Account string }

// GetSMSAttributesResult lists the SMS attributes that were set, sorted by name.
type GetSMSAttributesResult struct{ Attributes []Attribute }

// Target implements Command.
func (c GetSMSAttributes) Target() TopicKey { return TopicKey{Account: c.Account} }

func (GetSMSAttributes) readOnly() {}

func (GetSMSAttributesResult) snsResult() {}

func (c GetSMSAttributes) apply(s *State, _ Moment) (Result, *Error) {
	i, ok := s.findSMS(c.Account)
	if !ok {
		return GetSMSAttributesResult{}, nil
	}
	return GetSMSAttributesResult{Attributes: slices.Clone(s.sms[i].attributes)}, nil
}

// smsAttributes holds one account's SMS settings.
type smsAttributes struct {
	account    string
	attributes attributes
}

// ValidateSMSAttribute checks an SMS setting. Its error messages have no prefix (AWS recordings
// test_set_invalid_sms_attributes). An empty value resets the setting, which is how Terraform destroys its
// aws_sns_sms_preferences resource.
func ValidateSMSAttribute(a Attribute) *Error {
	switch a.Name {
	case "DefaultSMSType":
		if a.Value != "" && a.Value != "Promotional" && a.Value != "Transactional" {
			return Invalid(ReasonBadSMSAttribute, a.Name)
		}
	case "DefaultSenderID":
		letter := strings.ContainsFunc(a.Value, func(r rune) bool { return isAlphanumeric(r) && (r < '0' || r > '9') })
		other := strings.ContainsFunc(a.Value, func(r rune) bool { return !isAlphanumeric(r) && r != '-' })
		if a.Value != "" && (len(a.Value) > 11 || !letter || other) {
			return Invalid(ReasonBadSMSAttribute, a.Name)
		}
	case "DeliveryStatusSuccessSamplingRate":
		if n, err := strconv.Atoi(a.Value); a.Value != "" && (err != nil || n < 0 || n > 100) {
			return Invalid(ReasonSMSSampleRateRange)
		}
	case "MonthlySpendLimit", "DeliveryStatusIAMRole", "UsageReportS3Bucket":
		if len(a.Value) > maxReference {
			return Invalid(ReasonBadSMSAttribute, a.Name)
		}
	default:
		return Invalid(ReasonUnknownSMSAttribute, a.Name)
	}
	return nil
}

func (s *State) findSMS(account string) (int, bool) {
	return slices.BinarySearchFunc(s.sms, account, func(a smsAttributes, account string) int { return strings.Compare(a.account, account) })
}
