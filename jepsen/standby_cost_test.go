package jepsen_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// BenchmarkStandbyCost compares the median latency of 500 sends per second with and without a standby at a round trip
// of 80 ms. One cluster serves all turns, and the standby is added and removed between them. The benchmark also reports
// the standby's lag as the leader reports it, and the time from the failover command to the first acknowledged send.
func BenchmarkStandbyCost(b *testing.B) {
	const turn, oneWay = 4 * time.Second, 40 * time.Millisecond
	for b.Loop() {
		proxy := fault.NewProxy(1)
		b.Cleanup(proxy.Close)
		c := newTrio(b, fault.ClusterOptions{Proxy: proxy})
		voters := slices.Clone(c.Nodes())
		startAs(b, binary, voters...)
		standby, err := c.Spare(b.Context())
		testenv.Must(b, err)
		for _, n := range voters {
			proxy.Set(c.Name(n), c.Name(standby), fault.Link{Delay: oneWay})
			proxy.Set(c.Name(standby), c.Name(n), fault.Link{Delay: oneWay})
		}
		queue, err := newSQSClient(voters[0]).CreateQueue(b.Context(), &sqs.CreateQueueInput{QueueName: new("load")})
		testenv.Must(b, err)
		message := &sqs.SendMessageInput{QueueUrl: queue.QueueUrl, MessageBody: new(strings.Repeat("x", 1024))}

		medians, added := map[bool][]time.Duration{}, false
		var lags []time.Duration
		for _, with := range []bool{false, true, true, false, false, true, true, false, false, true} {
			if with && !added {
				testenv.Must(b, c.AddStandby(b.Context(), standby, c.leader(voters...)))
			} else if added && !with {
				testenv.Must(b, c.Remove(b.Context(), standby, c.leader(voters...)))
			}
			added = with
			leader := c.leader(voters...)
			sendLatencies(b, leader, message, time.Second) // warm up
			var sampler sync.WaitGroup
			sampler.Go(func() { lags = append(lags, standbyLags(b, leader, turn)...) }) // in every turn, so that both pay for it
			medians[with] = append(medians[with], medianDuration(sendLatencies(b, leader, message, turn)))
			sampler.Wait()
		}
		if b.Failed() {
			return
		}
		killAll(b, voters...)
		stop(b, standby)
		c.SetAlone(standby)
		failover := timeFailover(b, standby, message)

		b.Logf("median latency of each turn: %v without the standby, %v with it", medians[false], medians[true])
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(medianDuration(medians[false]).Seconds()*1000, "ms-without")
		b.ReportMetric(float64(medianDuration(medians[true]))/float64(medianDuration(medians[false])), "with/without")
		b.ReportMetric(medianDuration(lags).Seconds(), "s-median-lag")
		b.ReportMetric(slices.Max(lags).Seconds(), "s-max-lag")
		b.ReportMetric(failover.Seconds(), "s-failover")
	}
}

func medianDuration(all []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(all))[len(all)/2]
}

// sendLatencies starts a send every 2 ms, whether or not earlier ones have returned, and returns their latencies.
func sendLatencies(t testing.TB, n *fault.Node, message *sqs.SendMessageInput, d time.Duration) []time.Duration {
	const interval = 2 * time.Millisecond
	client, latencies, began := newSQSClient(n), make([]time.Duration, d/interval), time.Now()
	var sends sync.WaitGroup
	for i := range latencies {
		time.Sleep(time.Until(began.Add(time.Duration(i) * interval)))
		sends.Go(func() {
			sent := time.Now()
			if _, err := client.SendMessage(t.Context(), message); err != nil {
				t.Error(err)
			}
			latencies[i] = time.Since(sent)
		})
	}
	sends.Wait()
	return latencies
}

// standbyLags samples the lag of the standbys for the given time. Its interval is no multiple of the ping interval,
// with which the reported lag rises and falls.
func standbyLags(t testing.TB, leader *fault.Node, d time.Duration) (lags []time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	for ctxtime.Sleep(ctx, 110*time.Millisecond) {
		s, err := leader.Status(t.Context())
		if err != nil {
			t.Error(err)
		}
		for _, m := range s.Members {
			if m.Suffrage != "voter" {
				lags = append(lags, time.Duration(m.StandbyLagMS)*time.Millisecond)
			}
		}
	}
	return lags
}

// timeFailover recovers a stopped standby and starts it, and returns how long it took until a send was acknowledged.
func timeFailover(t testing.TB, standby *fault.Node, message *sqs.SendMessageInput) time.Duration {
	began := time.Now()
	if code, output := execute(t, binary, "recover", "--supersede", standby.DataDir()); code != 0 {
		t.Fatalf("recover: exit code %d:\n%s", code, output)
	}
	restart(t, standby)
	_, err := newSQSClient(standby).SendMessage(t.Context(), message)
	testenv.Must(t, err)
	return time.Since(began)
}
