package delivery

import (
	"strings"
	"testing"
)

func TestCheckRefuses(t *testing.T) {
	block := func(kind string) string { return "-----BEGIN " + kind + "-----\nAAAA\n-----END " + kind + "-----\n" }
	for setting, cases := range map[string][]Rules{
		"sns-allow": {{Allow: "10.0.0.1"}, {Allow: "10.0.0.0/8,10.0.0.0/33"}},
		"sns-deny":  {{Deny: "::ffff:10.0.0.0/104"}},
		"sns-ca":    {{CA: "ca.pem"}, {CA: block("CERTIFICATE")}, {CA: newCA(t).pem() + block("PRIVATE KEY")}},
		"sns-proxy": {{Proxy: "u:secret@proxy:3128"}, {Proxy: "http://u:secret%@proxy"}, {Proxy: "http://u:secret/@proxy"}, {Proxy: "http://proxy:0"}},
		"lambda":    {{Functions: "http://u:secret@f/?a=b"}, {Functions: "f=http://a,f=http://b"}, {Functions: "f=ftp://u:secret@f"}},
		"smtp": {
			{SMTP: "relay:25"},
			{SMTP: "smtp://relay?password=secret"},
			{SMTP: "smtp://u:1/secret@relay"},
			{SMTP: "smtp://relay?from=me"},
			{SMTP: "smtp://relay?starttls=yes"},
		},
	} {
		for _, rules := range cases {
			rules.Timeout = timeout
			if err := rules.Check(); err == nil || !strings.Contains(err.Error(), setting+":") || strings.Contains(err.Error(), "secret") {
				t.Errorf("%+v: got %v, want an error about %s without the password", rules, err, setting)
			}
		}
	}
}
