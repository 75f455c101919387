package snsapi

import (
	"slices"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

var (
	givenSMSAttributes = wire.Map{Query: "attributes", Entry: "entry", Key: "key", Value: "value"} // AWS uses lower case for this member
	askedSMSAttributes = wire.List{Query: "attributes", Member: "member"}
)

// refusePush rejects the mobile push actions, which Holdfast does not support.
func refusePush(r *request) error {
	return sns.Refuse(snsInvalidAction, sns.ReasonPushUnsupported, r.Action.Name)
}

// refuseSandbox rejects the actions that would modify an SMS sandbox.
func refuseSandbox(r *request) error {
	return sns.Refuse(snsInvalidAction, sns.ReasonSMSUnsupported, r.Action.Name)
}

// listNothing returns a handler that responds with an empty list. Inventory tools list resources that Holdfast lacks.
func listNothing(name string) func(r *request) error {
	list := wire.List{Query: name, Member: "member"}
	return func(r *request) error {
		r.Out.OpenList(list)
		r.Out.CloseList(list)
		return nil
	}
}

func getSMSSandboxAccountStatus(r *request) error {
	r.Out.Bool("IsInSandbox", true)
	return nil
}

func setSMSAttributes(r *request) error {
	pairs, _ := r.In.TextMap(givenSMSAttributes)
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	attributes := asAttributes(pairs)
	for _, a := range attributes {
		if refusal := sns.ValidateSMSAttribute(a); refusal != nil {
			return refusal
		}
	}
	sns.SortAttributes(attributes)
	_, err := awsapi.Do[any](r, sns.SetSMSAttributes{Account: r.Caller.Account, Attributes: attributes})
	return err
}

// getSMSAttributes returns the stored attributes, plus the one default that AWS shows (AWS recording
// test_get_sms_attributes_from_unmodified_region).
func getSMSAttributes(r *request) error {
	asked, _ := r.In.Texts(askedSMSAttributes)
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	found, err := awsapi.Do[sns.GetSMSAttributesResult](r, sns.GetSMSAttributes{Account: r.Caller.Account})
	if err != nil {
		return err
	}
	const limit = "MonthlySpendLimit"
	shown := map[string]string{limit: "1"}
	for _, a := range found.Attributes {
		shown[string(a.Name)] = a.Value
	}
	r.Out.OpenMap(givenSMSAttributes)
	for _, name := range []string{
		"DefaultSMSType", "DefaultSenderID", "DeliveryStatusIAMRole", "DeliveryStatusSuccessSamplingRate", limit, "UsageReportS3Bucket",
	} {
		if value, ok := shown[name]; ok && (len(asked) == 0 || slices.Contains(asked, name)) {
			r.Out.Pair(givenSMSAttributes, name, value)
		}
	}
	r.Out.CloseMap(givenSMSAttributes)
	return nil
}

// checkIfPhoneNumberIsOptedOut always responds false, because Holdfast sends no SMS messages.
func checkIfPhoneNumberIsOptedOut(r *request) error {
	if err := phoneParameter(r); err != nil {
		return err
	}
	r.Out.Bool("isOptedOut", false)
	return nil
}

func optInPhoneNumber(r *request) error { return phoneParameter(r) }

// phoneParameter validates the request's phoneNumber parameter.
func phoneParameter(r *request) error {
	text, _ := r.In.Text("phoneNumber")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if _, ok := sns.PhoneNumber(text); !ok {
		return sns.Invalid(sns.ReasonBadPhoneNumber)
	}
	return nil
}
