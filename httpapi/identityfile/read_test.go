package identityfile_test

import (
	"fmt"
	"testing"

	"holdfast.internal/httpapi/identityfile"
)

func TestParseRefusesAMemberTwice(t *testing.T) {
	for account, want := range map[string]string{
		`"users":[{"name":"a","attach":["AdministratorAccess"]}],"Users":[{"name":"b"}]`: `line 2: duplicate field "users"`,
		`"users":[{"name":"a","inline":{"p":{},"p":{}}}]`:                                `line 2: duplicate field "p"`,
		`"users":[{"name":"a"},{"name":"b"}],"policies":{"p":{"k":1,"K":2}}`:             "<nil>",
	} {
		if _, err := identityfile.Parse([]byte("{\"accounts\":[\n{" + account + "}]}")); fmt.Sprint(err) != want {
			t.Errorf("%s: got %v, want %s", account, err, want)
		}
	}
}
