package cluster

import (
	"testing"
	"time"

	"holdfast.internal/raftfsm"
)

func TestSeedVersionIsTheLowestThatStoresTheSettings(t *testing.T) {
	services, err := raftfsm.NewRegistry(raftfsm.SQS, raftfsm.SNS, raftfsm.IAM)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change func(*raftfsm.Settings)
		want   uint32
	}{
		"defaults":             {func(*raftfsm.Settings) {}, 2},
		"zero values":          {func(s *raftfsm.Settings) { *s = raftfsm.Settings{} }, 2},
		"lambda":               {func(s *raftfsm.Settings) { s.Delivery.Functions = "f=http://127.0.0.1:9000" }, 2},
		"a pattern in lambda":  {func(s *raftfsm.Settings) { s.Delivery.Functions = "*=http://127.0.0.1:9000" }, 6},
		"access":               {func(s *raftfsm.Settings) { s.Access = raftfsm.PoliciesEnforce }, 3},
		"send-retry-window":    {func(s *raftfsm.Settings) { s.Rules.SendRetryWindow = time.Second }, 4},
		"console-url":          {func(s *raftfsm.Settings) { s.ConsoleURL = "https://console.test" }, 4},
		"partition":            {func(s *raftfsm.Settings) { s.Partition = "aws-cn" }, 5},
		"test-minute":          {func(s *raftfsm.Settings) { s.Minute = time.Second }, 5},
		"lambda-timeout":       {func(s *raftfsm.Settings) { s.Delivery.FunctionTimeout = "600s" }, 5},
		"lambda-concurrency":   {func(s *raftfsm.Settings) { s.Delivery.FunctionConcurrency = "2" }, 5},
		"sns-queue-signatures": {func(s *raftfsm.Settings) { s.UnsignedInQueues = true }, 6},
		"relayed-sources":      {func(s *raftfsm.Settings) { s.RelayedSources = "aws.s3" }, 6},
	} {
		seed := raftfsm.DefaultSettings()
		c.change(&seed)
		if got := seedVersion(services, seed, raftfsm.RollingVersion); got != c.want {
			t.Errorf("%s with a silent member: got version %d, want %d", name, got, c.want)
		}
		if got := seedVersion(services, seed, raftfsm.StateVersion); got != raftfsm.StateVersion {
			t.Errorf("%s: got version %d, want the current one", name, got)
		}
	}
}
