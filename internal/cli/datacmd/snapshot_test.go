package datacmd

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestBackupProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told bytes.Buffer
		ctx, interrupt := context.WithCancel(t.Context())
		show := backupProgress(&cmdutil.Console{Ctx: ctx, Stderr: &told}, 300)
		for _, done := range []int64{100, 200, 300} {
			time.Sleep(backupProgressEvery / 2)
			_ = show(done)
		}
		if want := cmdutil.SizeText(200) + " of " + cmdutil.SizeText(300) + "\n"; told.String() != want {
			t.Errorf("got %q, want %q", &told, want)
		}
		if interrupt(); show(300) == nil {
			t.Error("it goes on after an interrupt")
		}
	})
}
