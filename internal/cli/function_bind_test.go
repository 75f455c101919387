package cli

import (
	"strings"
	"testing"
)

func TestFunctionsAreBoundOneAtATime(t *testing.T) {
	s := serve(t, t.TempDir())
	function := func(status int, args ...string) string {
		t.Helper()
		return command(t, status, append(append([]string{"function"}, args...), "--admin", s.Admin)...)
	}
	function(0, "bind", "ship", s.API+"/old")
	function(0, "bind", "arn:aws:lambda:us-east-1:000000000000:function:ship", s.API+"/new")
	function(0, "bind", "arn:aws:lambda:us-east-1:111111111111:function:ship", s.API+"/tenant")
	function(0, "bind", "*", s.API+"/{account}/{name}")
	checkSaid(t, function(0, "list"), s.API+"/new", "111111111111/ship", s.API+"/{account}/{name}")
	checkSaid(t, function(0, "show", "111111111111/ship"), s.API+"/tenant", "URL only")
	checkSaid(t, function(1, "bind", "*", s.API+"/{typo}"), "the only placeholders")
	function(0, "unbind", "ship")
	checkSaid(t, function(1, "show", "ship"), "does not exist")
	if got := function(0, "list"); strings.Contains(got, "/new") || !strings.Contains(got, "/tenant") {
		t.Errorf("got %s, want only the other entries", got)
	}
}
