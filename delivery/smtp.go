package delivery

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/smtp"
	"net/textproto"
	"slices"
	"strings"
)

const smtpOK = 250

// mail submits one email to the relay. Only a rejection of the recipient or the content is a permanent failure: the
// operator can fix any other problem while the delivery is being retried.
func (s *sender) mail(ctx context.Context, r *Request) Result {
	if to, err := mail.ParseAddress(r.Endpoint); err != nil || to.Address != r.Endpoint {
		return Result{Class: Permanent, Cause: BadEndpoint, Detail: "want one mail address and nothing else"}
	}
	if s.relay == nil {
		return Result{Class: Retryable, Cause: NotConfigured, Detail: "the setting smtp names no mail relay"}
	}
	conn, err := s.operator.dial(ctx, "tcp", s.relay.address)
	if err != nil {
		return relayFailure(err)
	}
	hangUp := func() { _ = conn.Close() }
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()

	client, err := s.relay.begin(conn, &tls.Config{ServerName: s.relay.host, RootCAs: s.roots})
	if err != nil {
		return relayFailure(err)
	}
	if offered, _ := client.Extension("SMTPUTF8"); !offered && !isPrintableASCII(r.Endpoint) {
		return Result{Class: Permanent, Cause: BadEndpoint, Detail: "the address is not ASCII, and the relay does not offer SMTPUTF8"}
	}
	return submit(client, r.Endpoint, composeMail(s.relay.from, r))
}

func relayFailure(err error) Result {
	result := failure(err)
	result.Class = Retryable
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		result.Cause, result.Status = Answered, reply.Code
		result.Detail = excerpt(strings.Replace(err.Error(), reply.Error(), reply.Msg, 1)) // strip the reply code, which is in Status
	}
	return result
}

// begin runs an SMTP session through the greeting, TLS, authentication and MAIL FROM, stopping before RCPT TO.
func (r *relay) begin(conn net.Conn, config *tls.Config) (*smtp.Client, error) {
	if r.implicitTLS {
		conn = tls.Client(conn, config)
	}
	client, err := smtp.NewClient(conn, r.host)
	if err == nil {
		err = client.Hello(domainOf(r.from)) // relays reject net/smtp's default name, localhost
	}
	if err != nil {
		return nil, fmt.Errorf("greet relay: %w", err)
	}
	offered, _ := client.Extension("STARTTLS")
	if !r.implicitTLS && (r.startTLS == startTLSRequired || r.startTLS == startTLSIfOffered && offered) {
		if err := client.StartTLS(config); err != nil {
			return nil, fmt.Errorf("start TLS with relay: %w", err)
		}
	}
	if r.user != nil {
		password, _ := r.user.Password()
		plain := smtp.PlainAuth("", r.user.Username(), password, r.host)
		if err := client.Auth(&plainOrLogin{plain: plain, responses: []string{r.user.Username(), password}}); err != nil {
			return nil, fmt.Errorf("sign in to relay: %w", err)
		}
	}
	if err := client.Mail(r.from.Address); err != nil {
		return nil, fmt.Errorf("name sender %s: %w", r.from.Address, err)
	}
	return client, nil
}

func submit(client *smtp.Client, to string, message []byte) Result {
	if err := client.Rcpt(to); err != nil {
		return atRecipient.result(err)
	}
	data, err := client.Data()
	if err == nil {
		_, err = data.Write(message)
	}
	if err != nil {
		return relayFailure(err)
	}
	if err := data.Close(); err != nil {
		return afterContent.result(err)
	}
	_ = client.Quit() // the relay has already accepted the mail
	return Result{Class: Delivered, Cause: Answered, Status: smtpOK}
}

// plainOrLogin authenticates with PLAIN, or with LOGIN if the server (such as Exchange) does not offer PLAIN. Both
// follow the rule of smtp.PlainAuth: the password is never sent without TLS, except to localhost.
type plainOrLogin struct {
	plain     smtp.Auth
	responses []string // remaining responses to the LOGIN challenges: user name, then password
}

func (a *plainOrLogin) Start(server *smtp.ServerInfo) (string, []byte, error) {
	mechanism, response, err := a.plain.Start(server)
	if err != nil || slices.Contains(server.Auth, mechanism) {
		a.responses = nil
		return mechanism, response, err
	}
	return "LOGIN", nil, nil
}

func (a *plainOrLogin) Next(challenge []byte, more bool) ([]byte, error) {
	if !more || len(a.responses) == 0 {
		return a.plain.Next(challenge, more)
	}
	response := a.responses[0]
	a.responses = a.responses[1:]
	return []byte(response), nil
}

func domainOf(a *mail.Address) string { return a.Address[strings.LastIndexByte(a.Address, '@')+1:] }
