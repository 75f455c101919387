package delivery

import (
	"net/textproto"
	"strings"
	"testing"
)

// rejectingRelay accepts one session, and sends reply in response to the command that starts
// with stage. The stage "." is the end of the content.
func rejectingRelay(t *testing.T, stage, reply string) (address string) {
	l := listen(t)
	go func() {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		session := textproto.NewConn(conn)
		defer session.Close()
		session.PrintfLine("220 ready")
		for inContent := false; ; {
			line, err := session.ReadLine()
			switch {
			case err != nil:
				return
			case strings.HasPrefix(line, stage):
				session.PrintfLine("%s", reply)
			case line == "DATA":
				inContent = true
				session.PrintfLine("354 go ahead")
			case !inContent:
				session.PrintfLine("250 ok")
			}
		}
	}()
	return l.Addr().String()
}

func TestOnlyRejectedRecipientOrContentIsPermanent(t *testing.T) {
	const to = "relay-sender@b.test" // "relay" and "sender" in an echoed address must not affect the classification
	for _, tt := range []struct {
		stage, reply string
		want         Class
	}{
		{"MAIL", "550 5.1.1 unknown user", Retryable},
		{"RCPT", "553 5.7.1 <sns@a.test>: Sender address rejected: not owned by user u", Retryable},
		{"RCPT", "550 5.1.0 <sns@a.test>: Sender address rejected: User unknown", Retryable},
		{"RCPT", "550 5.1.1 Sender unknown", Retryable},
		{"RCPT", "553 5.1.8 Domain does not exist", Retryable},
		{"RCPT", "554 5.7.1 <" + to + ">: Relay access denied", Retryable},
		{"RCPT", "504 5.5.2 <a>: Helo command rejected: need fully-qualified hostname", Retryable},
		{"RCPT", "550 relay not permitted", Retryable},
		{"RCPT", "550-Verification failed for <sns@a.test>\r\n550 Sender verify failed", Retryable},
		{"RCPT", "550 Administrative prohibition", Retryable},
		{"RCPT", "553 sorry, that domain isn't in my list of allowed rcpthosts", Retryable},
		{"RCPT", "554 Transaction failed", Retryable},
		{"RCPT", "450 4.1.1 User unknown", Retryable},
		{"DATA", "554 5.7.1 Data command rejected", Retryable},
		{"DATA", "550 no", Retryable},
		{".", "554 Message rejected: Email address is not verified.", Retryable},
		{".", "550 The from address does not match a verified Sender Identity.", Retryable},
		{".", "554 5.2.0 SendAsDeniedException", Retryable},
		{".", "554 5.2.2 mailbox full", Retryable},
		{".", "550 5.4.5 Daily sending quota exceeded", Retryable},
		{".", "552 Daily quota exceeded", Retryable},

		{"RCPT", "550 5.1.1 <" + to + ">: Recipient address rejected: User unknown in relay recipient table", Permanent},
		{"RCPT", "550-5.1.1 No such account.\r\n550 5.1.1 Check the address.", Permanent},
		{"RCPT", "556 5.1.10 Domain does not accept mail", Permanent},
		{"RCPT", "550 5.2.1 Mailbox disabled", Permanent},
		{"RCPT", "550 <" + to + "> Unrouteable address", Permanent},
		{"RCPT", "501 Bad address syntax", Permanent},
		{".", "550 5.1.1 User unknown", Permanent},
		{".", "552 5.3.4 Message too big", Permanent},
		{".", "554 5.6.0 Malformed message", Permanent},
		{".", "552 Message size exceeds the limit", Permanent},
	} {
		c := newClient(t, Rules{SMTP: "smtp://" + rejectingRelay(t, tt.stage, tt.reply)}, local)
		if got := c.Send(t.Context(), mailTo(to)); got.Class != tt.want || got.Cause != Answered {
			t.Errorf("%q after %s: got %+v, want class %d", tt.reply, tt.stage, got, tt.want)
		}
	}
}
