package cloudwatchworker

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

func TestNotifiesOncePerTransition(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.expect("5555555555", "AAAAAAAAAA")
		c.expect("11", "OO")
		c.expectHistory("A!O!")
		c.mu.Lock()
		defer c.mu.Unlock()
		want := `"NewStateReason":"Threshold Crossed: 1 datapoint [1.0 (01/01/00 00:20:00)] was not greater than the threshold (3.0)."`
		if n := c.notifications; len(n) != 2 || !strings.HasPrefix(n[1].Subject, `OK: "deep"`) || !strings.Contains(n[1].Message, want) {
			c.t.Errorf("got %+v, want two notifications, the second with %s", n, want)
		}
		if got, want := c.a.Stats(), (Stats{Evaluations: 12, Transitions: 2}); got != want {
			c.t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestStateOutlastsItsDataBySixMinutes(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.expect("5-------", "AAAAAAII")
	})
}

func TestMOutOfN(t *testing.T) {
	run(t, func(c *testCluster) {
		config := newConfig()
		config.EvaluationPeriods, config.DatapointsToAlarm = 3, 2
		c.put(config)
		c.expect("1516", "OOOA")
		if s := c.alarm().Status; !strings.Contains(s.Reason, "2 out of the last 3 datapoints [6.0 (01/01/00 00:13:00), 5.0 (01/01/00 00:11:00)]") ||
			!strings.Contains(s.ReasonData, `"recentDatapoints":[5.0,1.0,6.0]`) {
			c.t.Errorf("got %+v", s)
		}
	})
}

func TestComparisons(t *testing.T) {
	for comparison, want := range map[cloudwatch.Comparison]string{
		cloudwatch.GreaterThan: "OOA", cloudwatch.GreaterThanOrEqual: "OAA", cloudwatch.LessThan: "AOO", cloudwatch.LessThanOrEqual: "AAO",
	} {
		run(t, func(c *testCluster) {
			config := newConfig()
			config.Comparison = comparison
			c.put(config)
			c.expect("234", want)
		})
	}
}

func TestMetricMath(t *testing.T) {
	run(t, func(c *testCluster) {
		config := newConfig()
		config.Metrics = []metricdata.Query{{ID: "m1", MetricStat: new(config.Stat)}, {ID: "e1", Expression: "2 * FILL(m1, 0)", ReturnData: true}}
		config.Stat = metricdata.MetricStat{}
		c.put(config)
		c.expect("12-2", "OAOA")
		c.a.down.Store(true)
		c.expect("22", "AA") // FILL fills missing datapoints, but not unknown ones
	})
}

func TestLongerPeriodsMoveOnEveryMinute(t *testing.T) {
	run(t, func(c *testCluster) {
		config := newConfig()
		config.Stat.Period = 300
		c.put(config)
		c.expect("11511111", "OOAAAAAO")
	})
}

func TestLongestWindowsAreDecided(t *testing.T) {
	for _, size := range []struct{ period, n int }{{60, 180}, {420, 25}, {3600, 3}, {3600, 4}, {300, 288}, {86400, 1}} {
		run(t, func(c *testCluster) {
			config := newConfig()
			config.Stat.Period, config.EvaluationPeriods, config.TreatMissingData = size.period, size.n, cloudwatch.TreatAsBreaching
			time.Sleep(min(time.Duration(size.period*(size.n+5))*time.Second, 25*time.Hour))
			c.put(config)
			if got := c.play("------") + " " + c.play("111111"); !strings.HasPrefix(got, "AAAAAA") || !strings.HasSuffix(got, "O") || c.a.Stats().Undecided > 0 {
				c.t.Errorf("%+v: got states %s, %+v; want ALARM without data, then OK", size, got, c.a.Stats())
			}
		})
	}
}

func TestSetAlarmStateLastsUntilTheNextMinute(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.expect("11", "OO")
		c.do(cloudwatch.SetAlarmState{Transition: cloudwatch.Transition{
			Key: alarmKey, Revision: c.alarm().Revision, Status: cloudwatch.Status{Value: cloudwatch.StateAlarm, Reason: "test"},
			Notification: cloudwatch.Notification{Message: "test"},
		}})
		time.Sleep(20 * time.Second)
		c.expectHistory("O!A!")
		c.expect("1", "O")
		c.expectHistory("O!A!O!")
	})
}

func TestDisabledActionsDoNotRunLater(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.do(cloudwatch.SetActionsEnabled{Account: account, Names: []string{alarmKey.Name}})
		c.expect("5", "A")
		c.do(cloudwatch.SetActionsEnabled{Account: account, Names: []string{alarmKey.Name}, Enabled: true})
		c.expect("55", "AA")
		c.expectHistory("A")
	})
}

func TestSteadyAlarmsProposeNothing(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		for i := range 99 {
			c.do(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: account, Name: fmt.Sprint(i)}, Config: newConfig()})
		}
		c.play("1")
		before := c.machine.AppliedIndex()
		c.play("0123012301")
		if entries, stats := c.machine.AppliedIndex()-before, c.a.Stats(); entries != 0 || stats.Transitions != 100 {
			c.t.Errorf("got %d entries and %+v, want no entry after the first 100 transitions", entries, stats)
		}
	})
}

func TestTransitionIsRetriedWithinItsMinute(t *testing.T) {
	for name, obstacle := range map[string]func(*testCluster) error{
		"failed proposal": func(*testCluster) error { return errors.New("overloaded") },
		"changed alarm": func(c *testCluster) error {
			c.put(newConfig())
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *testCluster) {
				c.put(newConfig())
				c.interceptOnce(func() error { return obstacle(c) })
				c.expect("51", "AO")
				c.expectHistory("A!O!")
			})
		})
	}
}

func TestNewLeaderEvaluatesAtOnce(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.elect(nil)
		c.expect("5", "I")
		c.elect(c.b)
		c.expectHistory("A!")
	})
}

func TestNewLeaderDoesNotUndoATransitionOfTheSameMinute(t *testing.T) {
	run(t, func(c *testCluster) {
		c.put(newConfig())
		c.a.depth.Store(4)
		c.b.depth.Store(3)
		time.Sleep(time.Minute)
		c.elect(c.b)
		c.expect("4", "A")
		c.expectHistory("A!")
	})
}

func TestGapInTheHistoryChangesNothing(t *testing.T) {
	for _, treatment := range treatments {
		for before, during := range map[string]string{"11": "5555555555", "55": "1111111111"} {
			run(t, func(c *testCluster) {
				config := newConfig()
				config.TreatMissingData = treatment
				c.put(config)
				c.play(before)
				c.b.down.Store(true)
				state := c.play(during[:2])[1:]
				c.elect(c.b) // b's newest datapoints predate the transition
				c.expect(during, strings.Repeat(state, len(during)))
				if got := c.b.Stats().Undecided; got != 1 {
					c.t.Errorf("got %d undecided alarms, want 1", got)
				}
				c.b.down.Store(false)
				if got := c.play(before[:1]); got == state {
					c.t.Errorf("%s: still %s at the first minute after the gap", treatment, got)
				}
			})
		}
	}
}

func TestKnownMinutesOfAPeriodCanDecideIt(t *testing.T) {
	for _, test := range []struct {
		stat       string
		comparison cloudwatch.Comparison
		depths     string // one queue depth per minute, following a one-minute gap
		want       string
	}{
		{"Maximum", cloudwatch.GreaterThan, "15111", "IAAAA"},
		{"Maximum", cloudwatch.GreaterThan, "11111", "IIIIO"},
		{"Maximum", cloudwatch.LessThan, "15111", "IOOOO"},
		{"Minimum", cloudwatch.LessThan, "51555", "IAAAA"},
		{"Minimum", cloudwatch.GreaterThan, "55555", "IIIIA"},
		{"Sum", cloudwatch.GreaterThan, "22000", "IAAAA"},
		{"SampleCount", cloudwatch.GreaterThan, "00000", "IIIAA"},
		{"Average", cloudwatch.GreaterThan, "55555", "IIIIA"},
	} {
		run(t, func(c *testCluster) {
			config := newConfig()
			config.Stat.Period, config.Stat.Stat, config.Comparison = 300, test.stat, test.comparison
			c.put(config)
			c.a.down.Store(true)
			c.play("9")
			c.a.down.Store(false)
			if got := c.play(test.depths); got != test.want {
				c.t.Errorf("%+v: got states %s", test, got)
			}
		})
	}
}

func TestSumOfACustomMetricCanFall(t *testing.T) {
	config := newConfig()
	config.Stat.Stat, config.Stat.Metric.Namespace = "Sum", "Shop"
	if got := classify(&config, metricquery.Point{State: metricquery.Unknown, Value: 5, SampleCount: 1}); got != unknown {
		t.Errorf("got %c, want unknown", markSymbols[got])
	}
}
