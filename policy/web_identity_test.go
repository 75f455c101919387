package policy

import (
	"strings"
	"testing"

	"holdfast.internal/iam"
)

func TestWhichWebIdentitiesARoleAdmits(t *testing.T) {
	const provider = "arn:aws:iam::111111111111:oidc-provider/k8s.test:6443/Id/"
	expand := strings.NewReplacer(
		"ALLOW", `"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity"`, "DENY", `"Effect":"Deny","Action":"sts:*"`,
		"NAMED", `"Principal":{"Federated":"`+provider+`"}`, "ARN", strings.TrimSuffix(provider, "/"), "HOST", "k8s.test:6443/Id")
	for _, c := range []struct {
		statements           string
		admitted, anySubject bool
	}{
		{`{ALLOW,NAMED}`, true, true},
		{`{ALLOW,"Principal":{"Federated":"ARN"},"Condition":{"StringEquals":{"HOST:sub":"ns:app"}}}`, true, false},
		{`{ALLOW,NAMED,"Condition":{"StringLike":{"HOST/:sub":"ns:*"}}}`, true, false},
		{`{ALLOW,NAMED,"Condition":{"StringLike":{"HOST:sub":["ns:app","*"]}}}`, true, true},
		{`{ALLOW,NAMED,"Condition":{"StringNotEquals":{"HOST:sub":"ns:job"}}}`, true, true},
		{`{ALLOW,NAMED,"Condition":{"Null":{"HOST:sub":"false"}}}`, true, true},
		{`{ALLOW,NAMED,"Condition":{"StringEquals":{"HOST:aud":"second","aws:SourceIp":"192.0.2.1"}}}`, true, true},
		{`{ALLOW,NAMED,"Condition":{"StringEquals":{"HOST:aud":"third"}}}`, false, true},
		{`{ALLOW,NAMED,"Condition":{"StringEquals":{"HOST:sub":"ns:job"}}}`, false, false},
		{`{ALLOW,NAMED,"Condition":{"StringEqualsIfExists":{"other.test:sub":"ns:job"}}}`, true, true},
		{`{ALLOW,NAMED},{DENY,NAMED,"Condition":{"StringNotEquals":{"HOST:sub":"ns:app"}}}`, true, false},
		{`{ALLOW,NAMED},{DENY,"Principal":"*","Condition":{"StringEquals":{"HOST:sub":"ns:app"}}}`, false, true},
		{`{ALLOW,"Principal":"*"}`, false, false},
		{`{ALLOW,"Principal":{"AWS":["*","111111111111"]}}`, false, false},
		{`{"Effect":"Allow","Action":"sts:AssumeRole",NAMED}`, false, false},
		{`{ALLOW,"Principal":{"Federated":["*","HOST","arn:aws:iam::222222222222:oidc-provider/HOST/"]}}`, false, true},
	} {
		trust, err := ParseTrust(`{"Version":"2012-10-17","Statement":[` + expand.Replace(c.statements) + `]}`)
		if err != nil {
			t.Fatalf("%s: %v", c.statements, err)
		}
		role := &Resource{Account: "111111111111", Policy: trust}
		admitted := role.DecideWebIdentity(provider, "ns:app", []string{"first", "second"}, Context{{"aws:SourceIp", "192.0.2.1"}}).Allowed()
		if anySubject := len(trust.ProvidersOfAnySubject()) > 0; admitted != c.admitted || anySubject != c.anySubject {
			t.Errorf("%s: got admitted %v and any subject %v, want %v and %v", c.statements, admitted, anySubject, c.admitted, c.anySubject)
		}
	}
}

func TestClaimOutsideATrustPolicyIsReported(t *testing.T) {
	const condition = `"Condition":{"StringEquals":{"issuer.test:sub":"x"}}`
	for statement, want := range map[string]int{
		`"Action":"sqs:SendMessage","Principal":"*",` + condition:                               1,
		`"Action":"*","Principal":"*","Resource":"*",` + condition:                              1,
		`"Action":"*","Principal":"*","Resource":"arn:aws:sqs:*:*:${issuer.test:aud}"`:          1,
		`"Action":"sts:AssumeRole","Principal":"*",` + condition:                                1,
		`"Action":"sts:AssumeRoleWithWebIdentity","Principal":"*",` + condition:                 0,
		`"Action":"sqs:*","Principal":"*","Condition":{"Null":{"aws:PrincipalTag/a:sub":true}}`: 0,
	} {
		d, err := Parse(`{"Version":"2012-10-17","Statement":{"Effect":"Deny",` + statement + `}}`)
		if got := d.Warnings(); err != nil || len(got) != want {
			t.Errorf("%s: got %q, %v; want %d warnings", statement, got, err, want)
		}
	}
}

func TestTrustPolicyThatAdmitsNoTokenIsReported(t *testing.T) {
	const trust = `{"Statement":{"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity",` +
		`"Principal":{"Federated":"arn:aws:iam::111111111111:oidc-provider/k8s.test"},"Condition":{"StringEquals":{"k8s.test:sub":"ns:app"}}}}`
	for _, c := range []struct{ old, new, want string }{
		{"", "", ""},
		{"k8s.test:sub", "https://k8s.test:sub", "remove https://"},
		{"WithWebIdentity", "", "a Federated principal needs the action sts:AssumeRoleWithWebIdentity"},
		{"111111111111", "000000000000", "must begin with arn:aws:iam::111111111111:oidc-provider/"},
		{"ns:app", "ns:*", "use StringLike"},
	} {
		d, err := ParseTrust(strings.Replace(trust, c.old, c.new, 1))
		got := append(d.Warnings(), d.WarningsAt(Placement{Account: "111111111111"})...)
		if err != nil || len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) || d.ProvidersOfAnySubject() != nil {
			t.Errorf("%+v: got %q, any subject of %q, %v", c, got, d.ProvidersOfAnySubject(), err)
		}
	}
}

func TestTrustPolicyOnAnUnsupportedClaimIsRejected(t *testing.T) {
	for key, rejected := range map[string]bool{
		"ci.test:environment": true, "CI.test/:amr": true, "ci.test:custom:sub": true, "https://ci.test:environment": true,
		"ci.test:aud": false, "https://ci.test:sub": false, "aws:SourceIp": false,
	} {
		_, err := ParseTrust(`{"Statement":[{"Effect":"Allow","Action":"sts:*","Principal":{"Federated":"arn:aws:iam::111111111111:oidc-provider/ci.test"}},` +
			`{"Effect":"Deny","Action":"sts:*","Principal":"*","Condition":{"StringEquals":{"` + key + `":"dev"}}}]}`)
		if (err != nil) != rejected || rejected && !strings.Contains(err.Error(), key) {
			t.Errorf("%s: got %v", key, err)
		}
	}
}

func TestTrustInAnUnregisteredProviderIsReported(t *testing.T) {
	d, err := ParseTrust(`{"Statement":{"Effect":"Allow","Action":"sts:*","Principal":{"Federated":"arn:aws:iam::111111111111:oidc-provider/ci.test"}}}`)
	if got := d.WarningsAt(Placement{Account: "111111111111", Identities: iam.New()}); err != nil || len(got) != 1 || !strings.Contains(got[0], "no OIDC provider") {
		t.Errorf("got %q, %v", got, err)
	}
}
