package console_test

import (
	"testing"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/trouble"
)

func TestFindingOfAnAddedServiceIsShown(t *testing.T) {
	lamps := func(adminapi.Port) adminapi.Part {
		return adminapi.Part{Facts: func(facts *trouble.Facts) {
			facts.Problems = append(facts.Problems, trouble.Problem{
				Kind: "broken", Severity: trouble.Warning, Subject: trouble.Subject{Type: "lamp", Account: ownAccount, Name: "hall"},
				Describe: func(trouble.Site) (string, string) { return "It is dark.", "" },
			})
		}}
	}
	s := newSite(t, func(c *admin.Config, _ *console.Config) {
		c.Services = []adminapi.Service{admin.SQS, admin.SNS, admin.IAM, lamps}
	})
	s.get("/").want(200, "Problems with 1 lamp", "It is dark.", `queues?account=`+ownAccount+`"`)
}
