package delivery

import (
	"errors"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
)

// smtpStage lists the replies that, at one stage of the dialogue, reject the recipient or the
// message itself. The stage alone does not tell: Postfix and Exim check sender and client at
// RCPT, and hosted relays check the sender after the content.
type smtpStage struct {
	enhanced *regexp.Regexp // subject and detail of the enhanced status code (RFC 3463)
	basic    []int          // reply codes (RFC 5321), if there is no enhanced one
}

// badRecipient leaves out 1.0, which Postfix uses for an unknown sender, and 1.7 and 1.8.
const badRecipient = `1\.(1|2|3|4|6|10)`

var (
	atRecipient = smtpStage{regexp.MustCompile(`^(` + badRecipient + `|2\.[123]|3\.4)$`), []int{501, 550, 551, 553, 556}}
	// After the content, a mailbox status (2.x) can be that of the sender's mailbox.
	afterContent = smtpStage{regexp.MustCompile(`^(` + badRecipient + `|2\.3|3\.4|6\.\d+)$`), []int{552}}

	enhancedCode = regexp.MustCompile(`^5\.(\d+\.\d+)\b`)
	mailAddress  = regexp.MustCompile(`\S*@\S*`)

	// policyWords tell a policy rejection from an unknown mailbox; RFC 5321 has 550 for both.
	policyWords = regexp.MustCompile(`sender|from|relay|rcpthosts|auth|log ?in|helo|ehlo|client|\bip\b|spf|tls|` +
		`polic|permit|allow|denied|prohibit|block|blacklist|listed|banned|spam|quota|\brate\b|too many`)
)

// result classifies an error of this stage. What is in doubt is retried.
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
