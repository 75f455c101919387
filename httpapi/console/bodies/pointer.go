package bodies

import (
	"bytes"
	"encoding/json"
	"slices"
)

// Pointer is what the AWS extended clients send in place of a payload that they have stored in S3. Its strings have not
// been sanitized with Visible.
type Pointer struct {
	Bucket string `json:"s3BucketName"`
	Key    string `json:"s3Key"`
}

var pointerClasses = []string{"software.amazon.payloadoffloading.PayloadS3Pointer", "com.amazon.sqs.javamessaging.MessageS3Pointer"}

// IsSizeAttribute reports whether the named message attribute holds the size of the payload that a Pointer refers to.
func IsSizeAttribute(name string) bool {
	return name == "ExtendedPayloadSize" || name == "SQSLargePayloadSize"
}

// maxPointer limits the size of a Pointer. It fits the longest S3 key, 1,024 bytes, with every byte escaped.
const maxPointer = 8 << 10

func parsePointer(document []byte) *Pointer {
	var class string
	var p Pointer
	if len(document) > maxPointer || !bytes.Contains(document, []byte("S3Pointer")) || json.Unmarshal(document, &[2]any{&class, &p}) != nil ||
		!slices.Contains(pointerClasses, class) || p.Bucket == "" || p.Key == "" {
		return nil
	}
	return &p
}
