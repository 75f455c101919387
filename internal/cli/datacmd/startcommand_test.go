package datacmd

import (
	"strings"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
)

func TestPrintedStartCommandIgnoresTheOldClustersAddress(t *testing.T) {
	for value, want := range map[string]bool{"": false, "127.0.0.1:5567": false, "10.0.0.1:4567": true, "127.0.0.1:1,127.0.0.1:2": true} {
		t.Setenv(cmdutil.AdminVariable, value)
		if got := startCommand("n1", "data", store.StartNeeds{}); strings.Contains(got, "--admin 127.0.0.1:4567") != want {
			t.Errorf("%s=%s: got %q", cmdutil.AdminVariable, value, got)
		}
	}
}
