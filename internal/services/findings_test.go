package services_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/iam"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/trouble"
)

func TestPortKnowsTheFindingsOfOtherMembers(t *testing.T) {
	var ports []adminapi.Port
	members := startCluster(t, append(services.All(), services.Service{Admin: func(_ *cluster.Node, port adminapi.Port) adminapi.Part {
		ports = append(ports, port)
		return adminapi.Part{}
	}}))
	awaitFinding := func(kind string, wantComplete bool) {
		await(t, kind+" on another member", func() bool {
			findings, complete := ports[0].Findings(t.Context())
			return complete == wantComplete && slices.ContainsFunc(findings, func(f trouble.Finding) bool { return f.Kind == kind && f.Subject.Name == "n3" })
		})
	}
	members[2].node.SetReporter(func() []byte {
		return []byte(`{"node":"n3","ready":true,"sends_held":["disk"]}`)
	})
	awaitFinding("sends-held", true)
	testenv.Must(t, members[2].node.Close())
	awaitFinding("member-down", false)
}

func TestUserSeesOnlyPermittedAlarms(t *testing.T) {
	m := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()})
	const other = "222222222222"
	m.do(iam.Update{Changes: []iam.Change{
		iam.CreateUser{Account: account, User: "u"},
		iam.AddKey{Account: account, User: "u", ID: userKey.ID, Secret: iam.Secret{Data: userKey.Secret}},
		iam.PutUserPolicy{Account: account, User: "u", Policy: "p", Document: `{"Statement":[{"Effect":"Allow","Action":"holdfast:Read","Resource":"*"},
			{"Effect":"Deny","Action":"holdfast:Read","Resource":"arn:aws:cloudwatch:*:*:alarm:secret"}]}`},
	}})
	for _, key := range []cloudwatch.Key{{Account: account, Name: "mine"}, {Account: account, Name: "secret"}, {Account: other, Name: "theirs"}} {
		m.do(cloudwatch.PutAlarm{Key: key, Config: cloudwatch.Config{EvaluationPeriods: 1, Comparison: cloudwatch.LessThan, Stat: metricdata.MetricStat{
			Metric: metricdata.Metric{Namespace: "N", Name: "M"}, Period: 60, Stat: "Sum",
		}}})
	}
	await(t, "readiness", func() bool { ready, _ := m.node.Ready(); return ready })
	for path, want := range map[string]int{
		"/alarms": 200, "/alarms?account=" + other: 403,
		"/alarm?name=mine&account=" + account: 200, "/alarm?name=secret&account=" + account: 403, "/alarm?name=theirs&account=" + other: 403,
	} {
		r, response := httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil), httptest.NewRecorder()
		r.Header.Set("X-Forwarded-For", "192.0.2.1") // a local caller would be treated as the operator
		credentials := aws.Credentials{AccessKeyID: userKey.ID, SecretAccessKey: userKey.Secret}
		testenv.Must(t, v4.NewSigner().SignHTTP(t.Context(), credentials, r, fmt.Sprintf("%x", sha256.Sum256(nil)), admin.Service, "us-east-1", time.Now()))
		m.admin.ServeHTTP(response, r)
		if body := response.Body.String(); response.Code != want || strings.Contains(body, "theirs") || want == 200 && !strings.Contains(body, "mine") {
			t.Errorf("%s: got %d %s, want %d and only the user's own alarms", path, response.Code, body, want)
		}
	}
}
