package cli

import (
	"html"
	"path/filepath"
	"strings"
	"testing"
)

// expectMasked checks that text contains want but not the password.
func expectMasked(t *testing.T, text, want string) {
	t.Helper()
	if !strings.Contains(text, want) || strings.Contains(text, "hunter") {
		t.Errorf("want %q and no password in:\n%s", want, text)
	}
}

func TestPasswordsOfSettingsAreNeverShown(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{
		"smtp": "smtp://u:hunter2@relay.test", "sns-proxy": "http://u:hunter2@proxy.test", "lambda": "f=http://u:hunter2@f.test",
	} {
		with := func(password string) string { return strings.Replace(value, "hunter2", password, 1) }
		data, shown := t.TempDir(), with("****")
		expectMasked(t, printConfig(t, "--"+name, value), shown)
		s := serve(t, data, "--"+name, value)
		expectMasked(t, command(t, 0, "settings", "get", "--admin", s.Admin), shown)
		expectMasked(t, command(t, 0, "settings", "set", name, with("hunter3"), "--admin", s.Admin), shown)
		for _, bad := range []string{"hunter%", "hunter 2", "hunter?2", "****"} {
			expectMasked(t, command(t, 1, "settings", "set", name, with(bad), "--admin", s.Admin), "setting "+name)
			expectMasked(t, command(t, 2, "serve", "--print-config", "--"+name, with(bad)), "setting "+name)
		}
		s.stop()
		expectMasked(t, s.log.String(), shown)
		expectMasked(t, command(t, 0, "wal", "dump", data), "SetSetting")

		s = serve(t, data, "--"+name, value) // only the password differs
		waitForLog(t, s, "setting differs")
		expectMasked(t, s.log.String(), "holdfast settings set "+name+" '"+shown+"' --admin "+s.Admin)
	}
}

func TestCASettingIsReadFromAFile(t *testing.T) {
	t.Parallel()
	cert, key := filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	writeCertificate(t, cert, key, 1)
	s := serve(t, t.TempDir(), "--sns-ca", cert)
	seeded := command(t, 0, "settings", "get", "sns-ca", "--admin", s.Admin)
	expectMasked(t, seeded, "sha256:")
	for _, c := range []struct {
		file string
		code int
		want string
	}{{"", 0, "sns-ca is \n"}, {cert, 0, seeded}, {key, 1, "found PRIVATE KEY"}, {cert + ".gone", 1, "no such file"}} {
		expectMasked(t, command(t, c.code, "settings", "set", "sns-ca", c.file, "--admin", s.Admin), c.want)
	}
}

func TestHTTPPolicySettingIsTheEffectivePolicy(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir(), "--sns-http-policy", "guide")
	snsCall(t, s, "CreateTopic", "Name", "t")
	attributes := func() string {
		return html.UnescapeString(snsCall(t, s, "GetTopicAttributes", "TopicArn", "arn:aws:sns:us-east-1:000000000000:t"))
	}
	expectMasked(t, attributes(), `"numRetries":50,`)
	command(t, 0, "settings", "set", "sns-http-policy", "aws", "--admin", s.Admin)
	expectMasked(t, attributes(), `"numRetries":3,`)
}
