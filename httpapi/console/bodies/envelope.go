package bodies

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
)

// Envelope is an SNS notification, or claims to be one. Its strings have not been sanitized with Visible.
type Envelope struct {
	Type, MessageID, TopicARN, Subject, Message, Timestamp string
	SignatureVersion, Signature, SigningCertURL            string

	MessageAttributes map[string]struct{ Type, Value string }
}

// An envelope that exceeds either limit is shown as ordinary JSON.
const (
	maxAttributes = 1000
	maxFieldBytes = 32 << 10 // total size of the topic ARN, subject and attributes
)

func parseEnvelope(data []byte) *Envelope {
	var e Envelope
	if len(data) > MaxInput || !bytes.Contains(data, []byte(`"TopicArn"`)) || json.Unmarshal(data, &e) != nil ||
		e.Type != "Notification" || e.TopicARN == "" || e.Message == "" ||
		len(e.MessageAttributes) > maxAttributes || e.fieldBytes() > maxFieldBytes {
		return nil
	}
	return &e
}

func (e *Envelope) fieldBytes() int {
	size := len(e.TopicARN) + len(e.Subject)
	for name, a := range e.MessageAttributes {
		size += len(name) + len(a.Type) + len(a.Value)
	}
	return size
}

var signatureAlgorithms = map[string]x509.SignatureAlgorithm{"1": x509.SHA1WithRSA, "2": x509.SHA256WithRSA}

// SignedBy reports whether the signature was made with the key of a certificate, as a consumer
// would check it (SNS developer guide, "Verifying the signatures of Amazon SNS messages").
func (e *Envelope) SignedBy(certificatePEM []byte) bool {
	block, _ := pem.Decode(certificatePEM)
	if block == nil {
		return false
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return false
	}
	text := "Message\n" + e.Message + "\nMessageId\n" + e.MessageID + "\n"
	if e.Subject != "" {
		text += "Subject\n" + e.Subject + "\n"
	}
	text += "Timestamp\n" + e.Timestamp + "\nTopicArn\n" + e.TopicARN + "\nType\n" + e.Type + "\n"
	signature, err := base64.StdEncoding.DecodeString(e.Signature)
	return err == nil && certificate.CheckSignature(signatureAlgorithms[e.SignatureVersion], []byte(text), signature) == nil
}
