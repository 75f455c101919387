package console_test

import (
	"testing"

	"holdfast.internal/raftfsm"
)

func TestClusterPageShowsEffectiveSettings(t *testing.T) {
	s := newSite(t)
	s.apply(raftfsm.SetSetting{Name: "public-url", Value: "https://mq.example.com"})
	s.get("/cluster").want(200, "effective value: https://mq.example.com, because public-url is set")
}
