package cli

import (
	"encoding/xml"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testissuer"
	"holdfast.internal/sigv4"
)

// queryAsRoot calls an action of IAM or STS with the root key, and returns the response.
func (s *served) queryAsRoot(service, action string, form url.Values) []byte {
	s.t.Helper()
	form.Set("Action", action)
	body := form.Encode()
	r, _ := http.NewRequest(http.MethodPost, s.API, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	sigv4.Sign(r, []byte(body), sigv4.Credentials{ID: "root", Secret: testRootSecret}, "us-east-1", service, time.Now())
	response, err := http.DefaultClient.Do(r)
	testenv.Must(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		s.t.Fatalf("%s: got %s and error %v", action, text, err)
	}
	return text
}

func TestCommandsUseARoleSession(t *testing.T) {
	directory, data := withoutCredentials(t), t.TempDir()
	s := serve(t, data, append(rootKeyArgs(t, "root", testRootSecret), "--admin-auth", "always")...)
	t.Setenv(cmdutil.AdminVariable, s.Admin)
	s.queryAsRoot("iam", "CreateRole", url.Values{
		"RoleName": {"app"}, "AssumeRolePolicyDocument": {`{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"000000000000"}}}`},
	})
	s.queryAsRoot("iam", "AttachRolePolicy", url.Values{"RoleName": {"app"}, "PolicyArn": {"arn:aws:iam::aws:policy/AdministratorAccess"}})
	var issued struct {
		KeyID  string `xml:"AssumeRoleResult>Credentials>AccessKeyId"`
		Secret string `xml:"AssumeRoleResult>Credentials>SecretAccessKey"`
		Token  string `xml:"AssumeRoleResult>Credentials>SessionToken"`
	}
	assume := url.Values{"RoleArn": {"arn:aws:iam::000000000000:role/app"}, "RoleSessionName": {"ci"}}
	testenv.Must(t, xml.Unmarshal(s.queryAsRoot("sts", "AssumeRole", assume), &issued))
	variables := "AWS_ACCESS_KEY_ID=" + issued.KeyID + "\nAWS_SECRET_ACCESS_KEY=" + issued.Secret + "\nAWS_SESSION_TOKEN=" + issued.Token

	clitest.WriteFile(t, filepath.Join(directory, "credentials"), "[default]\n"+variables)
	command(t, 0, "queue", "create", "q")
	command(t, 0, "queue", "send", "q", "hello")
	setVariables(t, variables+" AWS_REGION=us-east-1")
	testenv.Contains(t, command(t, 0, "console"), s.Admin+"/console/")
	checkSaid(t, command(t, cmdutil.ExitNo, "settings", "reseal"), "requires the root key")
	command(t, 0, "work", "q", "--endpoint", s.API, "--until-empty", "--", "true")

	// A node starts without the root key only once a web identity could assume the role.
	s.stop()
	testenv.Contains(t, failedStart(t, 2, data), "no user and no root key")
	s = serve(t, data, rootKeyArgs(t, "root", testRootSecret)...)
	s.queryAsRoot("iam", "CreateOpenIDConnectProvider", url.Values{"Url": {"https://issuer.invalid"}, "ClientIDList.member.1": {"holdfast"}})
	s.stop()
	command(t, 0, "queue", "list", "--admin", serve(t, data, "--admin-auth", "always").Admin)
}

const trustsIssuer = `{"Statement":{"Effect":"Allow","Action":"sts:*","Principal":{"Federated":"arn:aws:iam::000000000000:oidc-provider/issuer.invalid"}}}`

func TestWorkerAssumesARoleWithItsWebIdentity(t *testing.T) {
	const issuer, account = "https://issuer.invalid", "000000000000"
	directory, key := withoutCredentials(t), testissuer.ECDSA("k1")
	s := serve(t, t.TempDir(), rootKeyArgs(t, "root", testRootSecret)...)
	s.queryAsRoot("iam", "CreateOpenIDConnectProvider", url.Values{"Url": {issuer}, "ClientIDList.member.1": {testissuer.Audience}})
	s.queryAsRoot("iam", "CreateRole", url.Values{"RoleName": {"app"}, "AssumeRolePolicyDocument": {trustsIssuer}})
	s.queryAsRoot("iam", "AttachRolePolicy", url.Values{"RoleName": {"app"}, "PolicyArn": {"arn:aws:iam::aws:policy/AmazonSQSFullAccess"}})
	keys, token := filepath.Join(directory, "keys"), filepath.Join(directory, "token")
	clitest.WriteFile(t, keys, testissuer.KeySet(key.JWK()))
	clitest.WriteFile(t, token, key.Token(issuer, time.Now(), nil, nil))
	setVariables(t, "AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY="+testRootSecret+" "+cmdutil.AdminVariable+"="+s.Admin)
	command(t, 0, "oidc", "set-keys", issuer, keys)
	command(t, 0, "role", "revoke", "arn:aws:iam::"+account+":role/app")
	checkSaid(t, command(t, 1, "role", "revoke", "arn:aws:iam::111111111111:role/app"), "111111111111")
	command(t, 0, "queue", "create", "q")
	command(t, 0, "queue", "send", "q", "hello")

	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the worker has contacted another host") }))
	defer elsewhere.Close()
	setVariables(t, "AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY= AWS_SESSION_TOKEN= AWS_REGION=us-east-1 AWS_ENDPOINT_URL_STS="+elsewhere.URL+
		" AWS_ROLE_ARN=arn:aws:iam::"+account+":role/app AWS_WEB_IDENTITY_TOKEN_FILE="+token)
	testenv.Contains(t, command(t, 0, "work", "q", "--endpoint", s.API, "--once", "--", "cat"), "hello")

	clitest.WriteFile(t, token, key.Token(issuer, time.Now(), nil, testissuer.Members{"aud": "vault"}))
	for file, want := range map[string]string{token: "audience", token + "2": "no such file"} {
		t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", file)
		if got := command(t, 1, "work", "q", "--endpoint", s.API, "--until-empty", "--", "cat"); !strings.Contains(got, want) || strings.Contains(got, "started") {
			t.Errorf("got %s, want only an error with %q", got, want)
		}
	}
}

func TestWebIdentityIsEnoughToEnforceAccess(t *testing.T) {
	withoutCredentials(t)
	s := serve(t, t.TempDir())
	t.Setenv(cmdutil.AdminVariable, s.Admin)
	s.queryAsRoot("iam", "CreateRole", url.Values{"RoleName": {"app"}, "AssumeRolePolicyDocument": {trustsIssuer}})
	checkSaid(t, command(t, cmdutil.ExitNo, "settings", "set", "access", "enforce", "--dry-run"), "no root key and no user")
	s.queryAsRoot("iam", "CreateOpenIDConnectProvider", url.Values{"Url": {"https://issuer.invalid"}})
	command(t, 0, "settings", "set", "access", "enforce", "--dry-run")
}
