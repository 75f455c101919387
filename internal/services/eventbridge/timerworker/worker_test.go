package timerworker_test

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awsscheduler "github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/timer"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
)

const epoch = "2000-01-01 00:00:00"

func TestOneTimeScheduleSurvivesRestartsAndDeletesItself(t *testing.T) {
	withNode(t, func(f *fixture) {
		f.createSchedule("reminder", "at(2000-01-31T12:00:00)", func(in *awsscheduler.CreateScheduleInput) { in.ActionAfterCompletion = "DELETE" })
		for _, restart := range []string{"2000-01-01 00:10:00", "2000-01-15 00:00:00", "2000-01-31 11:59:30"} {
			f.downUntil(restart)
			time.Sleep(15 * time.Second)
			f.expectOccurrences()
		}
		sleepUntil("2000-01-31 12:00:05")
		f.downUntil("2000-01-31 12:01:00") // replaying the log must not fire the schedule again
		time.Sleep(15 * time.Second)
		f.expectOccurrences("2000-01-31 12:00:00")
		_, err := f.Scheduler.GetSchedule(f.t.Context(), &awsscheduler.GetScheduleInput{Name: aws.String("reminder")})
		if _, gone := errors.AsType[*schedulertypes.ResourceNotFoundException](err); !gone {
			f.t.Errorf("got %v, want ResourceNotFoundException", err)
		}
	})
}

func TestOccurrencesOfAnOutageFireAsOne(t *testing.T) {
	for kind, create := range timerKinds {
		t.Run(kind, func(t *testing.T) {
			withNode(t, func(f *fixture) {
				sleepUntil("2000-01-01 00:00:20")
				create(f, "rate(1 minute)")
				sleepUntil("2000-01-01 00:01:30")
				f.downUntil("2000-01-01 01:01:45")
				sleepUntil("2000-01-01 01:03:30")
				f.expectOccurrences("2000-01-01 00:00:20", "2000-01-01 00:01:20", "2000-01-01 00:02:20 late", "2000-01-01 01:02:20", "2000-01-01 01:03:20")
			})
		})
	}
}

func TestDailyScheduleAtClockChanges(t *testing.T) {
	for from, want := range map[string][]string{ // all times in UTC
		"2027-03-27 00:00:00": {"2027-03-27 01:30:00", "2027-03-29 00:30:00"},
		"2027-10-30 00:00:00": {"2027-10-30 00:30:00", "2027-10-31 00:30:00", "2027-11-01 01:30:00"},
	} {
		withBroker(t, from, nil, func(f *fixture) {
			f.createSchedule("nightly", "cron(30 2 * * ? *)", func(in *awsscheduler.CreateScheduleInput) {
				in.ScheduleExpressionTimezone = aws.String("Europe/Berlin")
			})
			time.Sleep(52 * time.Hour)
			f.expectOccurrences(want...)
		})
	}
}

func TestScheduledRuleIgnoresClockChanges(t *testing.T) {
	withBroker(t, "2027-03-27 00:00:00", nil, func(f *fixture) {
		f.putRule("nightly", "cron(30 2 * * ? *)", nil)
		time.Sleep(28 * time.Hour)
		f.expectOccurrences("2027-03-27 02:30:00", "2027-03-28 02:30:00")
	})
}

func TestScheduleFiresFromStartDateToEndDate(t *testing.T) {
	withBroker(t, epoch, nil, func(f *fixture) {
		f.createSchedule("s", "rate(10 minutes)", func(in *awsscheduler.CreateScheduleInput) {
			in.StartDate, in.EndDate = aws.Time(utc("2000-01-01 00:33:07")), aws.Time(utc("2000-01-01 00:53:07"))
		})
		time.Sleep(2 * time.Hour)
		f.expectOccurrences("2000-01-01 00:33:07", "2000-01-01 00:43:07", "2000-01-01 00:53:07")
	})
}

func TestOldDefinitionDoesNotFireAfterAChange(t *testing.T) {
	const expression, later = "cron(10 0 * * ? *)", "cron(20 0 * * ? *)"
	name := aws.String("timer")
	deleteSchedule := func(f *fixture) {
		testenv.Value(f.Scheduler.DeleteSchedule(f.t.Context(), &awsscheduler.DeleteScheduleInput{Name: name}))
	}
	for _, c := range []struct {
		kind, name string
		change     func(*fixture)
		want       []string // the minute of each message, and its body
	}{
		{"schedule", "new input", func(f *fixture) { f.updateSchedule(*name, expression, "1", "ENABLED") }, []string{"10 1"}},
		{"schedule", "new time", func(f *fixture) { f.updateSchedule(*name, later, "1", "ENABLED") }, []string{"20 1"}},
		{"schedule", "disabled", func(f *fixture) { f.updateSchedule(*name, expression, "1", "DISABLED") }, nil},
		{"schedule", "deleted", deleteSchedule, nil},
		{"schedule", "created again", func(f *fixture) {
			deleteSchedule(f)
			f.createSchedule(*name, "at(2000-01-01T00:10:00)", func(in *awsscheduler.CreateScheduleInput) { in.Target = f.target("1") })
		}, []string{"10 1"}},
		{"rule", "new input", func(f *fixture) { f.putRule(*name, expression, aws.String("1")) }, []string{"10 1"}},
		{"rule", "new time", func(f *fixture) { f.putRule(*name, later, aws.String("1")) }, []string{"20 1"}},
		{"rule", "disabled", func(f *fixture) {
			testenv.Value(f.Events.DisableRule(f.t.Context(), &eventbridge.DisableRuleInput{Name: name}))
		}, nil},
		{"rule", "deleted", func(f *fixture) {
			testenv.Value(f.Events.RemoveTargets(f.t.Context(), &eventbridge.RemoveTargetsInput{Rule: name, Ids: []string{"queue"}}))
			testenv.Value(f.Events.DeleteRule(f.t.Context(), &eventbridge.DeleteRuleInput{Name: name}))
		}, nil},
	} {
		slowCommit := func(_ [][]byte, propose func() error) error {
			time.Sleep(time.Second)
			return propose()
		}
		for when, offset := range map[string]time.Duration{"just before it is due": -time.Millisecond, "during the proposal": time.Second / 2} {
			t.Run(fmt.Sprint(c.kind, ", ", c.name, ", ", when), func(t *testing.T) {
				withBroker(t, epoch, slowCommit, func(f *fixture) {
					timerKinds[c.kind](f, expression)
					time.Sleep(time.Until(utc("2000-01-01 00:10:00").Add(offset)))
					c.change(f)
					time.Sleep(20 * time.Minute)
					var got []string
					for _, m := range f.drain() {
						got = append(got, fmt.Sprint(m.sent.Minute(), " ", m.body))
					}
					if !slices.Equal(got, c.want) {
						f.t.Errorf("got %q, want %q", got, c.want)
					}
				})
			})
		}
	}
}

func TestOccurrenceFiresOnceIfAProposalFails(t *testing.T) {
	for kind, create := range timerKinds {
		t.Run(kind, func(t *testing.T) {
			var timedOut []func() error
			commitLate := func(bodies [][]byte, propose func() error) error {
				if len(bodies) > 0 && len(timedOut) < 2 {
					timedOut = append(timedOut, propose)
					return errors.New("timed out")
				}
				for _, earlier := range timedOut {
					_ = earlier()
				}
				return propose()
			}
			withBroker(t, epoch, commitLate, func(f *fixture) {
				create(f, "cron(10,20 * * * ? *)")
				time.Sleep(30 * time.Minute)
				f.expectOccurrences("2000-01-01 00:10:00", "2000-01-01 00:20:00")
			})
		})
	}
}

func TestWaitingProposesNothing(t *testing.T) {
	withBroker(t, epoch, nil, func(f *fixture) {
		for _, create := range timerKinds {
			create(f, "cron(0 0 1 6 ? *)")
		}
		time.Sleep(time.Hour)
		before := f.Machine.AppliedIndex()
		time.Sleep(6 * time.Hour)
		if entries := f.Machine.AppliedIndex() - before; entries > 0 {
			f.t.Errorf("got %d log entries, want none", entries)
		}
	})
}

func TestLargePayloadsAreSplitIntoBatches(t *testing.T) {
	var largest atomic.Int64
	count := func(bodies [][]byte, propose func() error) error {
		largest.Store(max(largest.Load(), int64(len(bodies))))
		return propose()
	}
	withBroker(t, epoch, count, func(f *fixture) {
		for i := range 10 {
			f.createSchedule(fmt.Sprint("s", i), "at(2000-01-01T00:10:00)", func(in *awsscheduler.CreateScheduleInput) {
				in.Target = f.target(strings.Repeat("x", 100<<10))
			})
		}
		time.Sleep(20 * time.Minute)
		if got := len(f.drain()); got != 10 || largest.Load() != 3 {
			f.t.Errorf("got %d messages in batches of up to %d, want 10 and 3", got, largest.Load())
		}
	})
}

// The API rejects such schedules, but they can occur on a node with different time zone data or a damaged disk.
func TestScheduleThatCannotFireDelaysNoOther(t *testing.T) {
	for want, c := range map[scheduler.Result]struct {
		zone    string
		details []byte
	}{
		scheduler.Invalid:    {"Mars/Olympus", scheduler.AppendDetails(nil, scheduler.Details{})},
		scheduler.Unreadable: {"", []byte("damaged")},
	} {
		var proposals atomic.Int64
		count := func(_ [][]byte, propose func() error) error {
			proposals.Add(1)
			return propose()
		}
		withBroker(t, epoch, count, func(f *fixture) {
			key := scheduler.Key{Group: scheduler.GroupKey{Account: f.Machine.Settings().Account, Name: scheduler.DefaultGroup}, Name: "broken"}
			config := scheduler.Config{Timing: scheduler.Timing{Expression: "rate(1 minute)", Zone: c.zone}, Target: target.Spec{ARN: *f.queueARN}}
			testenv.Value(f.Machine.Execute(scheduler.PutSchedule{Key: key, Config: config, Enabled: true}, c.details))
			f.createSchedule("healthy", "at(2000-01-01T00:10:00)", nil)
			time.Sleep(time.Hour)
			f.expectOccurrences("2000-01-01 00:10:00")
			var broken scheduler.Schedule
			f.Machine.View(func(v raftfsm.View) { broken, _ = scheduler.Lookup(v, key) })
			if broken.Last.Result != want || proposals.Load() > 50 {
				f.t.Errorf("got the outcome %v after %d proposals, want %v after at most 50", broken.Last.Result, proposals.Load(), want)
			}
		})
	}
}

func TestManyPostponedSchedulesDelayNoOther(t *testing.T) {
	slowCommit := func(_ [][]byte, propose func() error) error {
		time.Sleep(300 * time.Millisecond)
		return propose()
	}
	withBroker(t, epoch, slowCommit, func(f *fixture) {
		group := scheduler.GroupKey{Account: f.Machine.Settings().Account, Name: scheduler.DefaultGroup}
		config := scheduler.Config{Timing: scheduler.Timing{Expression: "rate(1 minute)"}, Target: target.Spec{ARN: *f.queueARN}}
		for i := range 12 * timer.MaxBatch { // so many that retrying them all takes longer than their backoff
			testenv.Value(f.Machine.Execute(scheduler.PutSchedule{Key: scheduler.Key{Group: group, Name: fmt.Sprint(i)}, Config: config, Enabled: true}, []byte("damaged")))
		}
		f.createSchedule("first", "at(2000-01-01T00:00:06)", nil)
		f.createSchedule("second", "at(2000-01-01T00:00:08)", nil)
		time.Sleep(15 * time.Second)
		f.expectOccurrences("2000-01-01 00:00:06", "2000-01-01 00:00:08")
	})
}

func TestDuringBackpressureAScheduleCanBeDisabledButNotEnlarged(t *testing.T) {
	const expression = "at(2000-02-01T00:00:00)"
	withNode(t, func(f *fixture) {
		f.createSchedule("s", expression, nil)
		f.lowDisk = true
		f.downUntil("2000-01-01 00:01:00")
		time.Sleep(15 * time.Second)
		f.updateSchedule("s", expression, scheduledInput, "DISABLED")
		_, err := f.Scheduler.UpdateSchedule(f.t.Context(), &awsscheduler.UpdateScheduleInput{
			Name: aws.String("s"), ScheduleExpression: aws.String(expression), FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"},
			Target: f.target(strings.Repeat("x", scheduler.MaxInputSize)), State: "DISABLED",
		})
		if _, throttled := errors.AsType[*schedulertypes.ThrottlingException](err); !throttled {
			f.t.Errorf("got %v, want ThrottlingException", err)
		}
	})
}

func TestVariablesAreReplacedInEachOccurrence(t *testing.T) {
	withBroker(t, epoch, nil, func(f *fixture) {
		f.createSchedule("s", "cron(10,20 0 * * ? *)", func(in *awsscheduler.CreateScheduleInput) {
			in.Target = f.target("<aws.scheduler.schedule-arn> <aws.scheduler.attempt-number> <aws.scheduler.other> <aws.scheduler.execution-id>")
		})
		time.Sleep(time.Hour)
		want := regexp.MustCompile(`^arn:aws:scheduler:[\w-]+:\d{12}:schedule/default/s 1 <aws.scheduler.other> [0-9a-f]{16}$`)
		if got := f.drain(); len(got) != 2 || !want.MatchString(got[0].body) || got[0].body == got[1].body {
			f.t.Errorf("got %v, want two different messages like %v", got, want)
		}
	})
}

func TestWaitingForCapacityProposesNoPayloads(t *testing.T) {
	queue := func(f *fixture) *string { return f.queueARN }
	topic := func(f *fixture) *string {
		arn := testenv.Value(f.SNS.CreateTopic(f.t.Context(), &sns.CreateTopicInput{Name: aws.String("t")})).TopicArn
		testenv.Value(f.SNS.Subscribe(f.t.Context(), &sns.SubscribeInput{
			TopicArn: arn, Protocol: aws.String("sqs"), Endpoint: f.queueARN, Attributes: map[string]string{"RawMessageDelivery": "true"},
		}))
		return arn
	}
	bus := func(f *fixture) *string {
		name := aws.String("bus")
		arn := testenv.Value(f.Events.CreateEventBus(f.t.Context(), &eventbridge.CreateEventBusInput{Name: name})).EventBusArn
		testenv.Value(f.Events.PutRule(f.t.Context(), &eventbridge.PutRuleInput{Name: name, EventBusName: name, EventPattern: aws.String(`{"source":["shop","aws.events"]}`)}))
		testenv.Value(f.Events.PutTargets(f.t.Context(), &eventbridge.PutTargetsInput{
			Rule: name, EventBusName: name, Targets: []eventtypes.Target{{Id: name, Arn: f.queueARN}},
		}))
		return arn
	}
	for name, destination := range map[string]func(*fixture) *string{"queue": queue, "topic": topic, "bus": bus} {
		for _, kind := range []string{"schedule", "rule"} {
			t.Run(kind+" to a "+name, func(t *testing.T) {
				var payloads atomic.Int64
				count := func(bodies [][]byte, propose func() error) error {
					payloads.Add(int64(len(bodies)))
					return propose()
				}
				withBroker(t, epoch, count, func(f *fixture) {
					const expression = "cron(10,20 0 * * ? *)"
					quota := iam.SetStorageQuotas{ID: f.Machine.Settings().Account, Quotas: iam.StorageQuotas{QueueMessages: 1}}
					testenv.Value(f.Machine.Execute(iam.Update{Changes: []iam.Change{quota}}))
					f.queueARN = destination(f)
					if kind == "rule" {
						f.putRule("timer", expression, nil)
					} else {
						f.createSchedule("timer", expression, func(in *awsscheduler.CreateScheduleInput) {
							if name == "bus" {
								in.Target.EventBridgeParameters = &schedulertypes.EventBridgeParameters{Source: aws.String("shop"), DetailType: aws.String("tick")}
							}
						})
					}
					time.Sleep(time.Hour)
					if got := payloads.Load(); got != 1 {
						f.t.Errorf("got %d payloads while the queue is full, want only the one that filled it", got)
					}
					f.expectOccurrences("2000-01-01 00:10:00")
					time.Sleep(10 * time.Minute)
					f.expectOccurrences("2000-01-01 00:20:00 late")
				})
			})
		}
	}
}

// The first due time in the command comes from a node whose time zone data gives a different offset than the leader's.
func TestOccurrenceFiresOnceIfZoneDataMovesIt(t *testing.T) {
	for name, c := range map[string]struct {
		expression, planned string
		want                []string
		missed              uint64
	}{
		"a second earlier": {"cron(0 9 * * ? *)", "2000-01-01 09:00:01", []string{"2000-01-01 09:00:00 late", "2000-01-02 09:00:00"}, 0},
		"an hour earlier":  {"cron(0 9 * * ? *)", "2000-01-01 10:00:00", []string{"2000-01-01 09:00:00 late", "2000-01-02 09:00:00"}, 0},
		"an hour later":    {"cron(0 9 * * ? *)", "2000-01-01 08:00:00", []string{"2000-01-01 09:00:00", "2000-01-02 09:00:00"}, 0},
		"the only one":     {"cron(0 9 1 1 ? 2000)", "2000-01-01 10:00:00", []string{"2000-01-01 09:00:00 late"}, 0},
		"several":          {"cron(0,20,40 9 1 * ? *)", "2000-01-01 10:00:00", []string{"2000-01-01 09:00:00 late"}, 2},
		"onto another":     {"cron(0 9,10 1 * ? *)", "2000-01-01 10:00:00", []string{"2000-01-01 09:00:00 late"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			withBroker(t, epoch, nil, func(f *fixture) {
				key := scheduler.Key{Group: scheduler.GroupKey{Account: f.Machine.Settings().Account, Name: scheduler.DefaultGroup}, Name: "s"}
				testenv.Value(f.Machine.Execute(scheduler.PutSchedule{
					Key: key, Config: scheduler.Config{Timing: scheduler.Timing{Expression: c.expression}, Target: target.Spec{ARN: *f.queueARN}},
					Enabled: true, First: clustertime.Time(utc(c.planned).UnixMilli()),
				}, scheduler.AppendDetails(nil, scheduler.Details{Input: scheduledInput})))
				time.Sleep(34 * time.Hour)
				f.expectOccurrences(c.want...)
				f.Machine.View(func(v raftfsm.View) {
					if got := maps.Collect(scheduler.AccountCounters(v))[key.Group.Account].Missed; got != c.missed {
						f.t.Errorf("got %d missed occurrences, want %d", got, c.missed)
					}
				})
			})
		})
	}
}
