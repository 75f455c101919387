package delivery

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/mail"
	"net/textproto"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"holdfast.internal/internal/testutil/testenv"
)

var mailed = Result{Class: Delivered, Cause: Answered, Status: smtpOK}

func mailTo(address string) Request {
	r := notification(address)
	r.Channel, r.Time = Mail, time.Unix(1_700_000_000, 0)
	return r
}

// mailServer is a fake SMTP server. It rejects an address such as 550@b.test with the reply code in its local part.
type mailServer struct {
	tls       *tls.Config
	implicit  bool
	utf8      bool
	mechanism string // AUTH mechanism that the server accepts for u:secret
}

// mailSession records what a mailServer received in one SMTP session.
type mailSession struct {
	mechanism string
	done      chan<- mailSession

	encrypted, signedIn bool
	hello, from, to     string
	data                []byte
}

func (m mailServer) start(t *testing.T) (address string, mails <-chan mailSession) {
	done := make(chan mailSession, 10)
	s := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		_, encrypted := c.TLSConnectionState()
		return &mailSession{mechanism: m.mechanism, done: done, encrypted: encrypted, hello: c.Hostname()}, nil
	}))
	s.TLSConfig, s.AllowInsecureAuth, s.MaxMessageBytes = m.tls, true, 64<<10
	s.EnableSMTPUTF8 = m.utf8
	l := listen(t)
	if m.implicit {
		l = tls.NewListener(l, m.tls)
	}
	go s.Serve(l)
	return l.Addr().String(), done
}

func replyTo(address string) error {
	if code, err := strconv.Atoi(address[:3]); err == nil {
		return &smtp.SMTPError{Code: code, Message: "not here"}
	}
	return nil
}

func (s *mailSession) Reset()                   {}
func (s *mailSession) Logout() error            { return nil }
func (s *mailSession) AuthMechanisms() []string { return strings.Fields(s.mechanism) }

func (s *mailSession) Mail(from string, _ *smtp.MailOptions) error {
	s.from = from
	return replyTo(from)
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	return replyTo(to)
}

func (s *mailSession) Data(r io.Reader) (err error) {
	if s.data, err = io.ReadAll(r); err == nil {
		s.done <- *s
	}
	return err
}

func (s *mailSession) Auth(mechanism string) (sasl.Server, error) {
	signIn := func(_, user, password string) error {
		if s.signedIn = mechanism == s.mechanism && user == "u" && password == "secret"; !s.signedIn {
			return smtp.ErrAuthFailed
		}
		return nil
	}
	if mechanism == sasl.Login {
		return &loginServer{signIn: signIn}, nil
	}
	return sasl.NewPlainServer(signIn), nil
}

type loginServer struct {
	signIn sasl.PlainAuthenticator
	user   string
}

func (s *loginServer) Next(response []byte) (challenge []byte, done bool, err error) {
	switch {
	case len(response) == 0:
		return []byte("Username:"), false, nil
	case s.user == "":
		s.user = string(response)
		return []byte("Password:"), false, nil
	}
	return nil, true, s.signIn("", s.user, string(response))
}

// Story 39: any text survives encoding as an email unchanged, and cannot inject a header.
func TestMailReadsBack(t *testing.T) {
	address, mails := mailServer{}.start(t)
	c := newClient(t, Rules{SMTP: "smtp://" + address + "?from=sns@a.test"}, Site{})
	for _, text := range []string{
		"plain", "é" + strings.Repeat("🎉", 99), "a\r\nBcc: c@b.test\r\n\r\n.\r\n", "=?UTF-8?B?YQ==?=", `"a" <c@b.test>, \`, " a ",
	} {
		r := mailTo("you@b.test")
		r.Subject, r.SenderName, r.Body = text, text, []byte(text+"\n"+strings.Repeat("ü", 5000))
		expect(t, c, r, mailed)
		got := <-mails
		equal(t, "session", got.hello+" "+got.from+" "+got.to, "a.test sns@a.test you@b.test")
		for line := range strings.SplitSeq(string(got.data), "\r\n") {
			if len(line) > 76 || !isPrintableASCII(line) {
				t.Errorf("got the line %q", line)
			}
		}
		message, err := mail.ReadMessage(bytes.NewReader(got.data))
		testenv.Must(t, err)
		subject, subjectErr := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
		from, fromErr := mail.ParseAddress(message.Header.Get("From"))
		date, dateErr := message.Header.Date()
		body, bodyErr := io.ReadAll(base64.NewDecoder(base64.StdEncoding, message.Body))
		testenv.Must(t, errors.Join(subjectErr, fromErr, dateErr, bodyErr))
		equal(t, "subject", subject, text)
		equal(t, "sender", *from, mail.Address{Name: text, Address: "sns@a.test"})
		equal(t, "date", date.Unix(), r.Time.Unix())
		equal(t, "body", string(body), string(r.Body))
		equal(t, "Bcc", message.Header.Get("Bcc"), "")
	}
}

// Story 42: each kind of SMTP failure produces the expected result.
func TestMailFailures(t *testing.T) {
	address, mails := mailServer{}.start(t)
	relay := "smtp://" + address
	large := mailTo("a@b.test")
	large.Body = make([]byte, 64<<10)
	for _, tt := range []struct {
		relay   string
		request Request
		want    Result
	}{
		{"", mailTo("a@b.test"), Result{Retryable, NotConfigured, 0, "smtp"}},
		{"smtp://" + closedPort(t).String(), mailTo("a@b.test"), Result{Retryable, Unreachable, 0, "refused"}},
		{relay + "?from=550@a.test", mailTo("a@b.test"), Result{Retryable, Answered, 550, "sender"}},
		{relay, mailTo("450@b.test"), Result{Retryable, Answered, 450, "not here"}},
		{relay, mailTo("530@b.test"), Result{Retryable, Answered, 530, "not here"}},
		{relay, mailTo("550@b.test"), Result{Permanent, Answered, 550, "not here"}},
		{relay, large, Result{Permanent, Answered, 552, ""}},
		{relay, mailTo("a@b.test>\r\nRSET"), Result{Permanent, BadEndpoint, 0, ""}},
		{relay, mailTo("a@b.test,c@b.test"), Result{Permanent, BadEndpoint, 0, ""}},
	} {
		expect(t, newClient(t, Rules{SMTP: tt.relay}, local), tt.request, tt.want)
	}
	equal(t, "mails", len(mails), 0)
}

func TestMailToAddressBeyondASCII(t *testing.T) {
	for utf8, want := range map[bool]Result{true: mailed, false: {Permanent, BadEndpoint, 0, "SMTPUTF8"}} {
		address, _ := mailServer{utf8: utf8}.start(t)
		expect(t, newClient(t, Rules{SMTP: "smtp://" + address}, local), mailTo("jörg@b.test"), want)
	}
}

func TestReplyCodeIsNotInDetail(t *testing.T) {
	got := relayFailure(fmt.Errorf("greet relay: %w", &textproto.Error{Code: 550, Msg: "not here"}))
	equal(t, "result", got, Result{Retryable, Answered, 550, "greet relay: not here"})
}

func TestRelaySecurity(t *testing.T) {
	root := newCA(t)
	trusted, selfSigned := serving(root.issue(t)), serving(ca{}.issue(t))
	for _, tt := range []struct {
		name   string
		server mailServer
		url    string
		want   Result
	}{
		{"STARTTLS", mailServer{tls: trusted, mechanism: sasl.Plain}, "smtp://u:secret@%s", mailed},
		{"LOGIN", mailServer{tls: trusted, mechanism: sasl.Login}, "smtp://u:secret@%s?starttls=required", mailed},
		{"smtps", mailServer{tls: trusted, implicit: true, mechanism: sasl.Plain}, "smtps://u:secret@%s", mailed},
		{"wrong password", mailServer{tls: trusted, mechanism: sasl.Plain}, "smtp://u:secret2@%s", Result{Retryable, Answered, 535, "sign in"}},
		{"password in the clear", mailServer{mechanism: sasl.Login}, "smtp://u:secret@%s", Result{Retryable, Unreachable, 0, "unencrypted"}},
		{"self-signed", mailServer{tls: selfSigned}, "smtp://%s", Result{Retryable, TLSFailed, 0, "unknown authority"}},
		{"TLS off", mailServer{tls: selfSigned}, "smtp://%s?starttls=off", mailed},
		{"TLS missing", mailServer{}, "smtp://%s?starttls=required", Result{Retryable, Answered, 502, "start TLS"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			address, mails := tt.server.start(t)
			url := fmt.Sprintf(tt.url, strings.Replace(address, "127.0.0.1", "hook.test", 1))
			c, names := newResolvingClient(t, Rules{SMTP: url, CA: root.pem()}, Site{})
			names.set("hook.test", "127.0.0.1")
			expect(t, c, mailTo("a@b.test"), tt.want)
			if tt.want == mailed {
				got := <-mails
				equal(t, "encrypted", got.encrypted, tt.server.tls == trusted)
				equal(t, "signed in", got.signedIn, tt.server.mechanism != "")
			}
		})
	}
}
