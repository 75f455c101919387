// Package alarmtext formats what CloudWatch reports about an alarm's change of state: the reason, the
// reason data and the SNS notification. These texts are made before the change is proposed, so they
// can be corrected without a new state version.
package alarmtext

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/pure/clustertime"
)

// Timestamp formats a time as in CloudWatch's JSON documents.
func Timestamp(t clustertime.Time) string { return formatTime(t, "2006-01-02T15:04:05.000-0700") }

func formatTime(t clustertime.Time, layout string) string {
	return time.UnixMilli(int64(t)).UTC().Format(layout)
}

// double is a number that is formatted like Java's Double.toString, as AWS does.
type double float64

func (d double) String() string {
	format := byte('f')
	if size := math.Abs(float64(d)); size >= 1e7 || size < 1e-3 && size != 0 {
		format = 'E'
	}
	text, exponent, scientific := strings.Cut(strconv.FormatFloat(float64(d), format, -1, 64), "E")
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	if scientific {
		n, _ := strconv.Atoi(exponent) // drops the plus sign and leading zeros
		text += "E" + strconv.Itoa(n)
	}
	return text
}

func (d double) MarshalJSON() ([]byte, error) {
	if math.IsInf(float64(d), 0) || math.IsNaN(float64(d)) {
		return []byte("null"), nil
	}
	return []byte(d.String()), nil
}

// noncharacters are valid in JSON, but not in the body of an SQS message.
var noncharacters = strings.NewReplacer("\ufffe", `\ufffe`, "\uffff", `\uffff`)

// encode returns compact JSON. Unlike json.Marshal, it does not escape the ">" that occurs in state reasons.
func encode(document any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(document) // this package's documents contain no value that can fail to encode
	return noncharacters.Replace(strings.TrimSuffix(text.String(), "\n"))
}
