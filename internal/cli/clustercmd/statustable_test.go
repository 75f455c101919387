package clustercmd

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/testutil/testenv"
)

func TestStatusTableFitsTheTerminal(t *testing.T) {
	const cluster = "ad5fdffa-49ab-4047-9cb6-51f99538b97d"
	for _, width := range []int{60, 80, 120} {
		for _, count := range []int{1, 3, 7} {
			t.Setenv("COLUMNS", fmt.Sprint(width))
			var nodes []NodeStatus
			for i := range count {
				nodes = append(nodes, NodeStatus{Status: &admin.Status{
					Node: fmt.Sprint("node", i), ClusterID: cluster, Version: strings.Repeat("ü", 70+i), Ready: true,
					Disk: admin.Disk{State: "ok", FreeBytes: int64(100+i) << 30, ReserveBytes: 1 << 30, FsyncP99US: 1500},
				}})
			}
			var table strings.Builder
			if err := writeStatusRows(&table, nodes); err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(table.String()) {
				if utf8.RuneCountInString(line) > width+1 {
					t.Errorf("%d nodes in %d columns: line is too wide: %q", count, width, line)
				}
			}
			if got, want := strings.Count(table.String(), "ü"), 70*count+count*(count-1)/2; got != want {
				t.Errorf("%d nodes in %d columns: got %d characters of the versions, want %d", count, width, got, want)
			}
			testenv.Contains(t, table.String(), fmt.Sprint("node", count-1), fmt.Sprintf("%d.0 GiB", 99+count))
		}
	}
}
