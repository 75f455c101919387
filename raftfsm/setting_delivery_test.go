package raftfsm

import (
	"strings"
	"testing"
)

func TestDeliverySettingsAsShown(t *testing.T) {
	for _, c := range []struct{ name, value, want string }{
		{"sns-http-policy", "guide", "guide"},
		{"sns-http-timeout", "1m", "60s"},
		{"sns-deny-private", "true", "true"},
		{"sns-allow", "10.0.0.0/8,::1/128", "10.0.0.0/8,::1/128"},
		{"sns-deny", "unparsed", "unparsed"},
		{"sns-ca", "abc", "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"},
		{"sns-proxy", "http://u:a:b@c,d@proxy:3128", "http://u:****@proxy:3128"},
		{"lambda", "f=http://f:80,g:live=http://u:a=b@g/", "f=http://f:80,g:live=http://u:****@g/"},
		{"smtp", "smtp://relay:25?from=a@b.test", "smtp://relay:25?from=a@b.test"},
		{"smtp", "smtp://u@b.test:a@relay:25?from=a@b.test", "smtp://u@b.test:****@relay:25?from=a@b.test"},
	} {
		s := formedSettings()
		if err := s.Set(c.name, c.value); err != nil || named(s, c.name) != c.want {
			t.Errorf("%s %q: got %q, %v, want %q", c.name, c.value, named(s, c.name), err, c.want)
		}
		s.Version = 1
		if s.Set(c.name, c.value) == nil {
			t.Errorf("%s is known in version 1", c.name)
		}
	}
}

func TestDeliverySettingsRefused(t *testing.T) {
	for _, c := range []struct{ name, value string }{
		{"sns-http-policy", "never"},
		{"sns-http-timeout", "0s"},
		{"sns-deny-private", "yes"},
		{"sns-ca", strings.Repeat("x", MaxSettingSize+1)},
		{"sns-proxy", "u:a secret@proxy"},
		{"smtp", "smtp://u:secret ?/secret@relay"},
		{"smtp", "smtp://u:****@relay"},
		{"relay", "smtp://u:secret@relay"},
	} {
		s := formedSettings()
		if err := s.Set(c.name, c.value); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s %.50q: got %.200v, want an error without the password", c.name, c.value, err)
		}
	}
}

func TestFunctionLimitsNeedVersion5(t *testing.T) {
	for name, value := range map[string]string{"lambda-timeout": "30s,resize=2m", "lambda-concurrency": "8,resize=1"} {
		s := formedSettings()
		if err := s.Set(name, value); err != nil || named(s, name) != value {
			t.Errorf("%s: got %q, %v, want %q", name, named(s, name), err, value)
		}
		if s.Version = 4; s.Set(name, value) == nil {
			t.Errorf("%s is known in version 4", name)
		}
	}
}
