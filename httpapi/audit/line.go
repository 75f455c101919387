package audit

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/httpapi/wire"
)

// Size limits, in bytes, on client-controlled data in the log.
const (
	maxRemark = 1 << 10 // limit for the user agent and the error message, as in CloudTrail
	maxValue  = 32 << 10
	maxLine   = 100 << 10
)

// appendLine appends the event as one JSON line. An oversized event keeps its short string parameters, so that a client
// cannot hide the resources it named by padding the request.
func (e *Event) appendLine(dst []byte) []byte {
	id, l := wire.RandomUUID(), lineEncoder{buf: dst}
	l.event(e, id)
	if l.failed || len(l.buf)-len(dst) > maxLine {
		short := *e
		short.Request, short.Response = shortTexts(e.Request), shortTexts(e.Response)
		l.buf = l.buf[:len(dst)]
		l.event(&short, id)
	}
	return append(l.buf, '\n')
}

// lineEncoder encodes an event as encoding/json would, after cleaning its texts. Reflection, and the cleaned copies of
// the maps that it needs, would be much of the CPU time of a data event.
//
// Methods that take a prefix append it verbatim. It is the separator and the name that precede the value.
type lineEncoder struct {
	buf    []byte
	failed bool // a value cannot be encoded
}

func (l *lineEncoder) event(e *Event, id [16]byte) {
	l.raw(`{"eventVersion":"1.09","eventTime":"`)
	l.buf = e.Time.UTC().AppendFormat(l.buf, time.RFC3339)
	l.text(`","eventSource":`, e.Source)
	l.text(`,"eventName":`, e.Name)
	l.identity(`,"userIdentity":`, &e.Identity)
	l.optional(`,"awsRegion":`, e.Region)
	l.optional(`,"sourceIPAddress":`, e.Address)
	l.optional(`,"userAgent":`, cleanText(e.UserAgent, maxRemark))
	l.optional(`,"errorCode":`, e.ErrorCode)
	l.optional(`,"errorMessage":`, cleanText(e.ErrorMessage, maxRemark))
	l.object(`,"requestParameters":`, e.Request)
	l.object(`,"responseElements":`, e.Response)
	l.optional(`,"requestID":`, e.RequestID)
	l.raw(`,"readOnly":`)
	l.buf = strconv.AppendBool(l.buf, e.ReadOnly)
	l.resources(`,"resources":`, e.Resources)
	l.optional(`,"recipientAccountId":`, e.Account)
	l.raw(`,"eventID":"`)
	l.buf = wire.AppendUUID(l.buf, id)
	eventType, category := "AwsApiCall", "Management"
	if e.Identity.Type == AWSService {
		eventType = "AwsServiceEvent"
	}
	if e.Data {
		category = "Data"
	}
	l.text(`","eventType":`, eventType)
	l.text(`,"eventCategory":`, category)
	l.raw("}")
}

func (l *lineEncoder) identity(prefix string, who *Identity) {
	l.raw(prefix)
	l.text(`{"type":`, string(who.Type))
	l.optional(`,"principalId":`, who.PrincipalID)
	l.optional(`,"arn":`, who.ARN)
	l.optional(`,"accountId":`, who.Account)
	l.optional(`,"accessKeyId":`, who.KeyID)
	l.optional(`,"userName":`, who.UserName)
	l.raw("}")
}

// resources appends nothing if there are none.
func (l *lineEncoder) resources(prefix string, resources []Resource) {
	if len(resources) == 0 {
		return
	}
	l.raw(prefix)
	l.raw("[")
	for i, r := range resources {
		l.raw(separator(i))
		l.text(`{"ARN":`, r.ARN)
		l.text(`,"accountId":`, r.Account)
		l.text(`,"type":`, r.Type)
		l.raw("}")
	}
	l.raw("]")
}

// object appends the members in the order of their names, or null if there are none.
func (l *lineEncoder) object(prefix string, values map[string]any) {
	l.raw(prefix)
	if len(values) == 0 {
		l.raw("null")
		return
	}
	names := make([]string, 0, 8) // stays on the stack for most events
	for name := range values {
		names = append(names, name)
	}
	slices.Sort(names)
	l.raw("{")
	for i, name := range names {
		l.text(separator(i), name)
		l.value(":", values[name])
	}
	l.raw("}")
}

func (l *lineEncoder) value(prefix string, value any) {
	l.raw(prefix)
	switch v := value.(type) {
	case string:
		l.text("", cleanText(v, maxValue))
	case int64:
		l.buf = strconv.AppendInt(l.buf, v, 10)
	case []string:
		l.raw("[")
		for i, text := range v {
			l.text(separator(i), cleanText(text, maxValue))
		}
		l.raw("]")
	case map[string]any:
		l.object("", v)
	default:
		l.marshal(v)
	}
}

// optional is like text, but appends nothing if the text is empty.
func (l *lineEncoder) optional(prefix, text string) {
	if text != "" {
		l.text(prefix, text)
	}
}

// verbatim reports which bytes encoding/json never escapes or replaces.
var verbatim = func() (table [256]bool) {
	for c := ' '; c <= '~'; c++ {
		table[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return table
}()

func (l *lineEncoder) text(prefix, text string) {
	l.raw(prefix)
	for i := range len(text) {
		if !verbatim[text[i]] {
			l.marshal(text)
			return
		}
	}
	l.buf = append(append(append(l.buf, '"'), text...), '"')
}

func (l *lineEncoder) marshal(value any) {
	encoded, err := json.Marshal(value)
	l.buf, l.failed = append(l.buf, encoded...), l.failed || err != nil
}

func (l *lineEncoder) raw(text string) { l.buf = append(l.buf, text...) }

// separator returns what precedes the element with index i of an array or object.
func separator(i int) string {
	if i == 0 {
		return ""
	}
	return ","
}

// shortTexts returns the strings among values that are short once cleaned, and notes whether there was anything else.
func shortTexts(values map[string]any) map[string]any {
	short := map[string]any{}
	for name, value := range values {
		if text, ok := value.(string); ok && len(cleanText(text, maxValue)) <= maxRemark {
			short[name] = text
		} else {
			short["omitted"] = true
		}
	}
	return short
}

// userInfo matches the credentials in a URL. It extends to the last @, because people leave slashes, spaces and @
// unescaped in passwords. It stops at a quote, so in a JSON document it stays within one string.
var userInfo = regexp.MustCompile(`://[^"]*@`)

// urlQuery matches the query string of a URL, where a function URL may carry its secret key.
var urlQuery = regexp.MustCompile(`(://[^"\s?]*\?)[^"\s]+`)

// cleanText masks the secrets in URLs, and truncates the text to limit bytes. Almost every event has a queue URL, so
// an expression runs only if it can match.
func cleanText(text string, limit int) string {
	if strings.Contains(text, "@") {
		text = userInfo.ReplaceAllLiteralString(text, "://****@")
	}
	if strings.Contains(text, "?") {
		text = urlQuery.ReplaceAllString(text, "${1}****")
	}
	if len(text) > limit {
		return text[:limit] + "…"
	}
	return text
}
