package manual_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/bench"
)

func TestSizingPage(t *testing.T) {
	p := open(t, "sizing.md")
	if !testenv.Long() {
		p.Replace("1000000", "2000")
	}
	p.Replace("holdfast bench", "env -u HOLDFAST_ENDPOINT holdfast bench")
	testenv.Contains(t, p.Run("--capacity"), "per GiB", "message in flight")
	data, err := os.ReadFile(p.Path("capacity.json"))
	testenv.Must(t, err)
	var report bench.CapacityReport
	testenv.Must(t, json.Unmarshal(data, &report))
	for _, message := range report.Costs[:3] {
		if message.Disk < 1024 || message.Disk > 1536 {
			t.Errorf("got %+v, want a little more disk than its body", message)
		}
	}

	var disk syscall.Statfs_t
	testenv.Must(t, syscall.Statfs(p.Path("."), &disk))
	p.Shell(fmt.Sprint("holdfast serve --disk-reserve ", disk.Bavail*uint64(disk.Bsize)/10*9))
	if status := p.Run("status"); !regexp.MustCompile(`near limit +disk\n`).MatchString(status) {
		t.Errorf("no warning in:\n%s", status)
	}
	testenv.Contains(t, p.Server("n1").Output(), "disk space is running out")
}
