package jsonscan

// Values of Error.Reason. Package sns exports them under the same names, and httpapi/words has their messages.
const (
	ReasonJSONNoColon          = "JSONNoColon"
	ReasonJSONNoName           = "JSONNoName"
	ReasonJSONNoValue          = "JSONNoValue"
	ReasonJSONNoCommaInObject  = "JSONNoCommaInObject"
	ReasonJSONNoCommaInArray   = "JSONNoCommaInArray"
	ReasonJSONUnknownToken     = "JSONUnknownToken"
	ReasonJSONTrailing         = "JSONTrailing"
	ReasonJSONTooDeep          = "JSONTooDeep"
	ReasonJSONControlCharacter = "JSONControlCharacter"
	ReasonJSONBadEscape        = "JSONBadEscape"
	ReasonJSONNoHexDigit       = "JSONNoHexDigit"
	ReasonJSONNoDigit          = "JSONNoDigit"
	ReasonJSONLeadingZero      = "JSONLeadingZero"
	ReasonJSONNoFraction       = "JSONNoFraction"
	ReasonJSONNoExponent       = "JSONNoExponent"
	ReasonJSONUnclosed         = "JSONUnclosed"
	ReasonJSONEndsInName       = "JSONEndsInName"
	ReasonJSONEndsInString     = "JSONEndsInString"
	ReasonJSONEndsInEscape     = "JSONEndsInEscape"
	ReasonJSONEndsInNumber     = "JSONEndsInNumber"
)
