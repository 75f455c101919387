package cluster

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster/store"
	"holdfast.internal/sqs"
)

func TestFormatIsRaisedWithAMajority(t *testing.T) {
	onDisk(t, func(t *testing.T, c *nodes) {
		file := func(i int, name string) string { return filepath.Join(c.configs[i].DataDir, name) }
		for i := range c.list {
			c.stop(i)
			id, _ := os.ReadFile(file(i, store.IdentityFile))
			os.WriteFile(file(i, store.IdentityFile), bytes.Replace(id, []byte(`"format": 2`), []byte(`"format": 1`), 1), 0o600)
			os.Remove(file(i, store.CommittedFile))
		}
		check := func(format int) {
			t.Helper()
			id, _ := os.ReadFile(file(0, store.IdentityFile))
			_, err := os.Stat(file(0, store.CommittedFile))
			told := strings.Contains(c.reasons(0), "format 1")
			if !bytes.Contains(id, fmt.Append(nil, `"format": `, format)) || (err == nil) != (format == 2) || told != (format == 1) {
				t.Errorf("got %s, %v, %q; want format %d", id, err, c.reasons(0), format)
			}
		}
		c.start(0)
		time.Sleep(10 * time.Second)
		check(1)
		c.start(1)
		c.awaitReady()
		check(2)
	})
}

func TestMemberThatLacksTheVersionInForce(t *testing.T) {
	older, newer, raised := position{InForce: 2, Supports: 2}, position{InForce: 2, Supports: 3}, position{InForce: 3, Supports: 3}
	for _, test := range []struct {
		mine, theirs position
		want         string
	}{
		{older, newer, "<nil>"},
		{raised, newer, "<nil>"},
		{older, raised, "the cluster is at state version 3, but this node supports only versions up to 2"},
		{raised, older, "the cluster is at state version 3, but that member supports only versions up to 2"},
	} {
		if got := fmt.Sprint(checkVersions(test.mine, test.theirs)); !strings.HasPrefix(got, test.want) {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestPolicyThatBeginsToDenyIsNamed(t *testing.T) {
	for effect, want := range map[string]bool{"Deny": true, "Allow": false} {
		synctest.Test(t, func(t *testing.T) {
			c, log := bubbleConfig(), &logBuffer{}
			c.Logger = slog.New(slog.NewTextHandler(log, nil))
			n := start(t, c)
			createQueue(t, n, sqs.Attribute{Name: sqs.Policy, Value: `{"Statement":[{"Effect":"` + effect +
				`","Principal":{"Service":"sns.us-east-1.amazonaws.com"},"Action":"sqs:SendMessage"}]}`})
			n.group.warnOfVersion2()
			if strings.Contains(log.String(), "queue=q") != want {
				t.Errorf("%s: got %s", effect, log)
			}
		})
	}
}
