package bench

import (
	"fmt"
	"strconv"
	"strings"
)

// call is a kind of API request. Each kind has a letter, which the echo server uses to select its response.
type call int

// firstCall is the letter that identifies call 0 to the echo server. Later calls use consecutive letters.
const firstCall = 'a'

const (
	callCreateQueue call = iota
	callDeleteQueue
	callSend
	callSendBatch
	callReceive
	callReceiveBatch
	callDelete
	callDeleteBatch
	callPurgeQueue
	callExpire
	callPublish
	callAttributes
	callList
	calls // number of call kinds
)

// actions holds the AWS action name of each call.
var actions = [calls]string{
	"CreateQueue", "DeleteQueue", "SendMessage", "SendMessageBatch",
	"ReceiveMessage", "ReceiveMessage", "DeleteMessage", "DeleteMessageBatch",
	"PurgeQueue", "SetQueueAttributes",
	"Publish",
	"GetQueueAttributes", "ListQueues",
}

const (
	stampSize = 16 // hex digits of the counter or timestamp that starts each message body
	groupSize = 6  // decimal digits of a message group ID
	maxGroups = 1_000_000
)

// userAgent is the User-Agent prefix. The letter that identifies the call to the echo server follows it.
const userAgent = "holdfast-bench/"

// authorization is a dummy Authorization header with the format and length of an SDK's, but no valid signature.
const authorization = "AWS4-HMAC-SHA256 Credential=bench/20260101/us-east-1/sqs/aws4_request, " +
	"SignedHeaders=content-length;content-type;host;x-amz-date;x-amz-target, " +
	"Signature=0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

// sdkHeaders mark a request as an SDK's first attempt. All calls can share one invocation ID, because the broker hashes
// it together with the request body, which differs between calls.
var sdkHeaders = []string{"Amz-Sdk-Invocation-Id: 9b78ea1c-d5db-476e-bc73-0e1b54475bcc", "Amz-Sdk-Request: attempt=1; max=3"}

// request is a serialized HTTP request that is sent repeatedly. Its stamps (counters in the messages) and message group
// IDs can be updated in place.
type request struct {
	bytes  []byte
	body   int   // offset of the body
	length int   // offset of the Content-Length digits
	stamps []int // offsets of the stamps, each stampSize hex digits long
	groups []int // offsets of the message group IDs, each groupSize digits long
}

// lengthSize is the fixed number of digits in Content-Length, which is padded with leading zeros.
const lengthSize = 8

// newRequest returns a request with an empty body and the given extra header lines.
func newRequest(host, protocol string, c call, headers ...string) *request {
	var b strings.Builder
	fmt.Fprintf(&b, "POST / HTTP/1.1\r\nHost: %s\r\nUser-Agent: %s%c\r\n", host, userAgent, firstCall+c)
	switch protocol {
	case JSON:
		fmt.Fprintf(&b, "Content-Type: application/x-amz-json-1.0\r\nX-Amz-Target: AmazonSQS.%s\r\n", actions[c])
	case eventsJSON:
		b.WriteString("Content-Type: application/x-amz-json-1.1\r\n")
	default:
		b.WriteString("Content-Type: application/x-www-form-urlencoded\r\n")
	}
	for _, line := range headers {
		b.WriteString(line + "\r\n")
	}
	fmt.Fprintf(&b, "X-Amz-Date: 20260101T000000Z\r\nAuthorization: %s\r\nContent-Length: ", authorization)
	r := &request{length: b.Len()}
	b.WriteString(strings.Repeat("0", lengthSize) + "\r\n\r\n")
	r.bytes = []byte(b.String())
	r.body = len(r.bytes)
	return r
}

// reset removes the body.
func (r *request) reset() {
	r.bytes = r.bytes[:r.body]
	r.stamps, r.groups = r.stamps[:0], r.groups[:0]
}

func (r *request) text(s string) *request {
	r.bytes = append(r.bytes, s...)
	return r
}

// value appends a value, such as a receipt handle from the broker, escaped for the protocol.
func (r *request) value(protocol string, v []byte) *request {
	if protocol == JSON { // receipt handles contain no characters that JSON must escape
		r.bytes = append(r.bytes, v...)
		return r
	}
	const hex = "0123456789ABCDEF"
	for _, c := range v {
		if 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '-' || c == '_' || c == '.' {
			r.bytes = append(r.bytes, c)
		} else {
			r.bytes = append(r.bytes, '%', hex[c>>4], hex[c&15])
		}
	}
	return r
}

func (r *request) stamp() *request {
	r.stamps = append(r.stamps, len(r.bytes))
	return r.text("0000000000000000")
}

func (r *request) group() *request {
	r.groups = append(r.groups, len(r.bytes))
	return r.text("000000")
}

// message adds a message body of size bytes that begins with a stamp.
func (r *request) message(size int) *request {
	return r.stamp().text(strings.Repeat("x", size-stampSize))
}

// finish sets Content-Length and returns the bytes to send.
func (r *request) finish() []byte {
	n := len(r.bytes) - r.body
	for i := r.length + lengthSize - 1; i >= r.length; i-- {
		r.bytes[i] = byte('0' + n%10)
		n /= 10
	}
	return r.bytes
}

// setStamp writes n, n+1, ... into the request's stamps.
func (r *request) setStamp(n uint64) {
	const hex = "0123456789abcdef"
	for k, at := range r.stamps {
		v := n + uint64(k)
		for i := at + stampSize - 1; i >= at; i-- {
			r.bytes[i] = hex[v&15]
			v >>= 4
		}
	}
}

// setGroups assigns consecutive message group IDs to the messages, starting at first, modulo count.
func (r *request) setGroups(first, count int) {
	for n, at := range r.groups {
		g := (first + n) % count
		for i := at + groupSize - 1; i >= at; i-- {
			r.bytes[i] = byte('0' + g%10)
			g /= 10
		}
	}
}

// shape holds the parameters from which request bodies are built.
type shape struct {
	protocol string
	queueURL string
	topic    string // topic ARN for Publish
	body     int    // message size in bytes
	batch    int    // messages per batch
	fifo     bool
	wait     int // WaitTimeSeconds of a receive
	hide     int // VisibilityTimeout of a receive, in seconds; 0 uses the queue's default
}

// expireAfter is the shortest message retention period that SQS allows, in seconds.
const expireAfter = "60"

// fill writes the body for call c into r, and returns the complete request. Message deletes use fillDelete.
func (s shape) fill(r *request, c call) []byte {
	r.reset()
	if c == callPublish {
		return r.text("Action=Publish" + snsVersion + "&TopicArn=" + s.topic + "&Message=").message(s.body).finish()
	}
	switch {
	case c == callList && s.protocol == JSON:
		r.text("{}")
	case c == callList:
		r.text("Action=ListQueues&Version=2012-11-05")
	case s.protocol == JSON:
		s.fillJSON(r, c)
	default:
		s.fillQuery(r, c)
	}
	return r.finish()
}

func (s shape) fillJSON(r *request, c call) {
	r.text(`{"QueueUrl":"` + s.queueURL + `"`)
	switch c {
	case callSend:
		r.text(`,"MessageBody":"`).message(s.body).text(`"`)
		if s.fifo {
			r.text(`,"MessageGroupId":"`).group().text(`","MessageDeduplicationId":"`).stamp().text(`"`)
		}
	case callSendBatch:
		r.text(`,"Entries":[`)
		for i := range s.batch {
			n := strconv.Itoa(i)
			r.text(`{"Id":"` + n + `","MessageBody":"`).message(s.body)
			if s.fifo {
				r.text(`","MessageGroupId":"`).group().text(`","MessageDeduplicationId":"`).stamp().text(n)
			}
			r.text(`"},`)
		}
		r.bytes[len(r.bytes)-1] = ']' // overwrite the trailing comma
	case callReceive, callReceiveBatch:
		r.text(fmt.Sprintf(`,"MaxNumberOfMessages":%d,"WaitTimeSeconds":%d`, maxMessages(c), s.wait))
		if s.hide > 0 {
			r.text(fmt.Sprintf(`,"VisibilityTimeout":%d`, s.hide))
		}
	case callAttributes:
		r.text(`,"AttributeNames":["All"]`)
	case callExpire:
		r.text(`,"Attributes":{"MessageRetentionPeriod":"` + expireAfter + `"}`)
	}
	r.text("}")
}

func (s shape) fillQuery(r *request, c call) {
	r.text("Action=" + actions[c] + "&Version=2012-11-05&QueueUrl=").text(s.queueURL)
	switch c {
	case callSend:
		r.text("&MessageBody=").message(s.body)
		if s.fifo {
			r.text("&MessageGroupId=").group().text("&MessageDeduplicationId=").stamp()
		}
	case callSendBatch:
		for i := range s.batch {
			prefix := fmt.Sprintf("&SendMessageBatchRequestEntry.%d.", i+1)
			n := strconv.Itoa(i)
			r.text(prefix + "Id=" + n + prefix + "MessageBody=").message(s.body)
			if s.fifo {
				r.text(prefix + "MessageGroupId=").group().text(prefix + "MessageDeduplicationId=").stamp().text(n)
			}
		}
	case callReceive, callReceiveBatch:
		r.text(fmt.Sprintf("&MaxNumberOfMessages=%d&WaitTimeSeconds=%d", maxMessages(c), s.wait))
		if s.hide > 0 {
			r.text(fmt.Sprintf("&VisibilityTimeout=%d", s.hide))
		}
	case callAttributes:
		r.text("&AttributeName.1=All")
	case callExpire:
		r.text("&Attribute.1.Name=MessageRetentionPeriod&Attribute.1.Value=" + expireAfter)
	}
}

func maxMessages(c call) int {
	if c == callReceive {
		return 1
	}
	return maxBatch
}

// fillDelete writes the body of a request that deletes the given handles into r. callDelete uses only the first handle.
func (s shape) fillDelete(r *request, c call, handles [][]byte) []byte {
	r.reset()
	switch {
	case s.protocol == JSON && c == callDelete:
		r.text(`{"QueueUrl":"`).text(s.queueURL).text(`","ReceiptHandle":"`).value(JSON, handles[0]).text(`"}`)
	case s.protocol == JSON:
		r.text(`{"QueueUrl":"`).text(s.queueURL).text(`","Entries":[`)
		for i, h := range handles {
			r.text(`{"Id":"`).text(digits[i]).text(`","ReceiptHandle":"`).value(JSON, h).text(`"},`)
		}
		r.bytes[len(r.bytes)-1] = ']'
		r.text("}")
	case c == callDelete:
		r.text("Action=DeleteMessage&Version=2012-11-05&QueueUrl=").text(s.queueURL).text("&ReceiptHandle=").value(Query, handles[0])
	default:
		r.text("Action=DeleteMessageBatch&Version=2012-11-05&QueueUrl=").text(s.queueURL)
		for i, h := range handles {
			r.text("&DeleteMessageBatchRequestEntry.").text(digits[i+1]).text(".Id=").text(digits[i])
			r.text("&DeleteMessageBatchRequestEntry.").text(digits[i+1]).text(".ReceiptHandle=").value(Query, h)
		}
	}
	return r.finish()
}

var digits = [maxBatch + 1]string{"0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10"}
