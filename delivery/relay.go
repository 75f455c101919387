package delivery

import (
	"cmp"
	"errors"
	"net"
	"net/mail"
	"net/url"
	"slices"
	"strconv"
)

// relay is the SMTP server through which all email is sent. It is configured by a URL:
//
//	smtp[s]://[USER:PASSWORD@]HOST[:PORT][?from=ADDRESS][&starttls=required|off]
//
// smtps uses TLS from the start; smtp upgrades with STARTTLS if the server offers it.
type relay struct {
	host        string
	address     string
	user        *url.Userinfo // nil disables authentication
	from        *mail.Address
	implicitTLS bool
	startTLS    string
}

const (
	startTLSIfOffered = ""
	startTLSRequired  = "required"
	startTLSOff       = "off"

	defaultSender = "no-reply@holdfast.internal"
)

func parseRelay(text string) (*relay, error) {
	if text == "" {
		return nil, nil
	}
	u, err := parseURL(text, "smtp", "smtps")
	if err != nil {
		return nil, err
	}
	options, err := url.ParseQuery(u.RawQuery)
	from, startTLS := options.Get("from"), options.Get("starttls")
	options.Del("from")
	options.Del("starttls")
	if err != nil || len(options) > 0 || len(u.Path) > 1 || u.Fragment != "" ||
		!slices.Contains([]string{startTLSIfOffered, startTLSRequired, startTLSOff}, startTLS) {
		return nil, errors.New("only the options from=ADDRESS and starttls=required|off may follow the host")
	}
	r := &relay{
		host:        u.Hostname(),
		address:     net.JoinHostPort(u.Hostname(), strconv.Itoa(int(portOf(u)))),
		user:        u.User,
		implicitTLS: u.Scheme == "smtps",
		startTLS:    startTLS,
	}
	if r.from, err = mail.ParseAddress(cmp.Or(from, defaultSender)); err != nil {
		return nil, errors.New("the from option must be an email address")
	}
	return r, nil
}
