package delivery

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	defaultSubject = "AWS Notification Message"

	// Number of input bytes whose base64 encoding fills a 76-character line, in a body and in a header (RFC 2047).
	bodyLineBytes    = 57
	encodedWordBytes = 39
)

// composeMail builds the email for a request. Every attempt builds the same bytes, so mailboxes can drop duplicates by
// Message-ID. The body is base64-encoded to preserve long lines and line endings.
func composeMail(from *mail.Address, r *Request) []byte {
	id := sha256.Sum256([]byte(r.MessageID + " " + r.SubscriptionARN + " " + r.Endpoint))
	var message []byte
	for _, header := range [][2]string{
		{"From", mailbox(cmp.Or(r.SenderName, from.Name), from.Address)},
		{"To", mailbox("", r.Endpoint)},
		{"Subject", headerText(cmp.Or(r.Subject, defaultSubject))},
		{"Date", r.Time.UTC().Format(time.RFC1123Z)},
		{"Message-ID", fmt.Sprintf("<%x@%s>", id[:16], domainOf(from))},
		{"Auto-Submitted", "auto-generated"},
		{"MIME-Version", "1.0"},
		{"Content-Type", plainText},
		{"Content-Transfer-Encoding", "base64"},
		{"x-amz-sns-message-id", headerText(r.MessageID)},
		{"x-amz-sns-subscription-arn", headerText(r.toldSubscription())},
	} {
		if header[1] != "" {
			message = fmt.Appendf(message, "%s: %s\r\n", header[0], header[1])
		}
	}
	message = append(message, "\r\n"...)
	for line := range slices.Chunk(r.Body, bodyLineBytes) {
		message = append(base64.StdEncoding.AppendEncode(message, line), "\r\n"...)
	}
	return message
}

func mailbox(name, address string) string {
	if encoded := headerText(name); encoded != name {
		return encoded + "\r\n " + mailbox("", address)
	}
	return (&mail.Address{Name: name, Address: address}).String()
}

// headerText encodes text as RFC 2047 encoded words, unless it would survive unchanged in a mail header.
// mime.WordEncoder is not used because it neither folds lines nor escapes text that already looks encoded.
func headerText(text string) string {
	if isPrintableASCII(text) && !strings.Contains(text, "=?") && text == strings.TrimSpace(text) {
		return text
	}
	var words []string
	for text = strings.ToValidUTF8(text, "\uFFFD"); text != ""; {
		n := min(len(text), encodedWordBytes)
		for n < len(text) && !utf8.RuneStart(text[n]) {
			n--
		}
		words = append(words, "=?UTF-8?B?"+base64.StdEncoding.EncodeToString([]byte(text[:n]))+"?=")
		text = text[n:]
	}
	return strings.Join(words, "\r\n ")
}
