package console

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

// A page stops decoding nested strings once it has maxLayers layers or has decoded more than maxDecoded bytes.
const (
	maxLayers  = 4
	maxDecoded = 4 << 20
)

// bodyView is the data for the template "body".
type bodyView struct {
	Damage         string // why the body cannot be read
	Raw            bool
	Base64         string
	Page, Download string // paths of the message page and the download, with query strings
	Layers         []bodyLayer
}

// bodyLayer is either the message body or a decoded string from within the previous layer.
type bodyLayer struct {
	bodies.Body
	ID, Key      string
	Download     string
	Seen, Hidden bodyText
	Notification *notification
	Offloaded    *offloaded
}

type bodyText struct {
	Parts      []bodies.Part
	DecodePath string // link to which a string's number is appended to decode it; empty at the limit
}

// notification holds what the console derives from an SNS envelope.
type notification struct {
	TopicPath   string // empty unless the topic is in this cluster's region
	PublishedMS int64
	Signature   string // verification result: none, unchecked, foreign (unknown certificate), holds or fails
}

// offloaded describes a payload that an extended client stored in S3: its size and a command to fetch it.
type offloaded struct {
	Size    uint64
	Command string
}

// body builds the view of a message body. ?raw disables decoding. ?decode=2.1 also decodes the body's second decodable
// string, and then the first decodable string within that.
func (v *request) body(m admin.Message) bodyView {
	at := func(below string) string {
		return fmt.Sprintf("%s%s?sequence=%d", pathOf("queues", m.Account, m.Queue, "messages", m.MessageID), below, m.Sequence)
	}
	data := []byte(m.Body)
	if m.BodyBase64 {
		data, _ = base64.StdEncoding.DecodeString(m.Body) // cannot fail: the admin route encoded it
	}
	query := v.httpRequest.URL.Query()
	b := bodyView{Damage: m.Error, Raw: query.Has("raw"), Base64: base64.StdEncoding.EncodeToString(data), Page: at(""), Download: at("/body")}
	key, opened, decoded := "", "&decode=", 0
	for choice := range strings.SplitSeq(query.Get("decode")+".", ".") {
		l := bodyLayer{ID: fmt.Sprint("body-", len(b.Layers)), Key: key, Download: at("/decoded") + opened}
		if b.Raw {
			l.Body = bodies.Raw(data)
		} else {
			l.Body = bodies.Decode(v.httpRequest.Context(), data)
		}
		decodePath := b.Page + opened
		if decoded += len(l.Content); len(b.Layers)+1 == maxLayers || decoded > maxDecoded {
			decodePath = ""
		}
		l.Seen, l.Hidden = bodyText{l.Head, decodePath}, bodyText{l.Folded, decodePath}
		l.Notification, l.Offloaded = v.notification(l.Envelope), offloadedOf(&l.Body, m.Attributes)
		b.Layers = append(b.Layers, l)
		n, err := strconv.Atoi(choice)
		if err != nil || n < 1 || n > len(l.Strings) || decodePath == "" {
			break
		}
		key, data, opened = l.Strings[n-1].Key, l.Strings[n-1].Value, opened+strconv.Itoa(n)+"."
	}
	return b
}

// Last returns the index of the innermost layer.
func (b bodyView) Last() int { return len(b.Layers) - 1 }

func (v *request) notification(e *bodies.Envelope) *notification {
	if e == nil {
		return nil
	}
	n := &notification{Signature: v.checkSignature(e)}
	if arn, ok := arns.Parse(e.TopicARN); ok && arn.Region == v.session.Region && isDigits(arn.Account) {
		n.TopicPath = pathOf("topics", arn.Account, arn.Resource)
	}
	if published, err := time.Parse(time.RFC3339, e.Timestamp); err == nil {
		n.PublishedMS = published.UnixMilli()
	}
	return n
}

// checkSignature verifies an envelope against this cluster's signing certificates. The certificate URL in the envelope
// only selects a certificate and is never fetched.
func (v *request) checkSignature(e *bodies.Envelope) string {
	if e.Signature == "" {
		return "none"
	}
	var certificates map[string]string
	err := v.get("/signing-keys", &certificates)
	switch certificate, known := certificates[path.Base(e.SigningCertURL)]; {
	case err != nil:
		return "unchecked"
	case !known:
		return "foreign"
	case e.SignedBy([]byte(certificate)):
		return "holds"
	}
	return "fails"
}

func offloadedOf(b *bodies.Body, attributes []admin.MessageAttribute) *offloaded {
	if b.Pointer == nil {
		return nil
	}
	o := &offloaded{}
	// Offer the command only if it has no hidden characters, so that the user pastes exactly what is displayed.
	if address := "s3://" + b.Pointer.Bucket + "/" + b.Pointer.Key; bodies.Visible(address) == address && !strings.ContainsAny(address, "\t\n") {
		o.Command = trouble.CommandLine("aws", "s3", "cp", address, "-")
	}
	noteSize := func(name, value string) {
		if n, err := strconv.ParseUint(value, 10, 63); err == nil && bodies.IsSizeAttribute(name) {
			o.Size = n
		}
	}
	for _, a := range attributes {
		noteSize(a.Name, a.Value)
	}
	if b.Envelope != nil {
		for name, a := range b.Envelope.MessageAttributes {
			noteSize(name, a.Value)
		}
	}
	return o
}

// decodedFile serves the content of the innermost layer as a download that browsers do not interpret.
func decodedFile(v *request) error {
	var m admin.Message
	if err := v.get(v.queueRef().Path("messages", v.httpRequest.PathValue("id"))+v.sequenceHint(), &m); err != nil {
		return err
	}
	b := v.body(m)
	last := b.Layers[b.Last()]
	if b.Damage != "" || last.Stopped != "" {
		return refusef(http.StatusUnprocessableEntity, "the console cannot decode this body; download the raw body instead")
	}
	v.w.Header().Set("Content-Disposition", `attachment; filename="`+m.MessageID+`.decoded"`)
	v.send(http.StatusOK, "application/octet-stream", last.Content)
	return nil
}
