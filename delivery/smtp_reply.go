package delivery

import (
	"errors"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
)

// smtpStage lists the replies that, at one stage of an SMTP session, reject the recipient or the message itself. The
// stage alone does not show what was rejected: Postfix and Exim check the sender and the client at RCPT, and hosted
// relays check the sender after the content.
type smtpStage struct {
	enhanced *regexp.Regexp // matches the subject.detail part of the enhanced status code (RFC 3463)
	basic    []int          // reply codes (RFC 5321), used if the reply has no enhanced status code
}

// badRecipient matches the enhanced status codes (subject.detail) for a bad recipient address. It omits 1.0, which
// Postfix uses for an unknown sender, and the sender address codes 1.7 and 1.8.
const badRecipient = `1\.(1|2|3|4|6|10)`

var (
	atRecipient = smtpStage{regexp.MustCompile(`^(` + badRecipient + `|2\.[123]|3\.4)$`), []int{501, 550, 551, 553, 556}}
	// In a reply to the content, a mailbox status code (2.x) may refer to the sender's mailbox, not the recipient's.
	afterContent = smtpStage{regexp.MustCompile(`^(` + badRecipient + `|2\.3|3\.4|6\.\d+)$`), []int{552}}

	enhancedCode = regexp.MustCompile(`^5\.(\d+\.\d+)\b`)
	mailAddress  = regexp.MustCompile(`\S*@\S*`)

	// policyWords distinguishes a policy rejection from an unknown mailbox; RFC 5321 uses code 550 for both.
	policyWords = regexp.MustCompile(`sender|from|relay|rcpthosts|auth|log ?in|helo|ehlo|client|\bip\b|spf|tls|` +
		`polic|permit|allow|denied|prohibit|block|blacklist|listed|banned|spam|quota|\brate\b|too many`)
)

// result classifies an error that occurred at this stage. Ambiguous errors are retryable.
func (s smtpStage) result(err error) Result {
	result := relayFailure(err)
	if reply, ok := errors.AsType[*textproto.Error](err); ok && s.isPermanent(reply) {
		result.Class = Permanent
	}
	return result
}

func (s smtpStage) isPermanent(reply *textproto.Error) bool {
	if reply.Code/100 != 5 {
		return false
	}
	text := strings.ToLower(mailAddress.ReplaceAllString(reply.Msg, ""))
	if code := enhancedCode.FindStringSubmatch(text); code != nil && code[1] != "0.0" { // 0.0 is "undefined"
		return s.enhanced.MatchString(code[1]) && !strings.Contains(text, "sender")
	}
	return slices.Contains(s.basic, reply.Code) && !policyWords.MatchString(text)
}
