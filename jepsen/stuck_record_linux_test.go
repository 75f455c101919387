package jepsen_test

import (
	"flag"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

var recordStuck = flag.Bool("record-stuck", false, "record the data directories that release "+version5Release+" leaves stuck")

const (
	stuckReserve = 256 << 20
	stuckSilence = 20 * time.Second // a node that delivers nothing for this long counts as stuck
	containerCap = 768 << 20        // resident memory at which the recorder kills a node, as the kernel would
)

// stuckRecipes are the ways to get the release stuck. Each returns the messages that are still pending.
var stuckRecipes = []struct {
	name string
	room int64 // bytes above the disk reserve; 0 if the shortage is of memory
	load func(*testing.T, *fault.Node) messageTotal
}{
	{"schedules", 64 << 20, fillDiskWithSchedules},
	{"fan-outs", 48 << 20, fillDiskWithFanOuts},
	{"parsed-events", 0, fillMemoryWithParsedEvents},
}

// TestRecordStuckDirectories needs root:
//
//	go test ./jepsen -run TestRecordStuckDirectories -record-stuck
func TestRecordStuckDirectories(t *testing.T) {
	if !*recordStuck {
		testenv.LeaveTo(t, "record")
	}
	release := releasedBinary(t, version5Release)
	for _, recipe := range stuckRecipes {
		t.Run(recipe.name, func(t *testing.T) {
			d := stuckDirectory{Name: recipe.name, Flags: []string{"--memory", "256MiB"}}
			dir := t.TempDir()
			if recipe.room > 0 {
				disk := newDisk(t, stuckDiskSize)
				testenv.Must(t, disk.Fill(stuckReserve+recipe.room))
				dir, d.Flags = disk.Path(), []string{"--disk-reserve", fmt.Sprint(stuckReserve>>20, "MiB"), "--request-timeout", "5s"}
			}
			n := newNode(t, filepath.Join(dir, "data"), d.Flags...)
			startAs(t, release, n)
			setClocks(t, recordingTime, n)
			insist(t, callersOf(n)[0], createRequest(stuckQueue, object{}))
			d.Pending = recipe.load(t, n)
			killAll(t, n)
			if recipe.room > 0 {
				var stat syscall.Statfs_t
				syscall.Sync()
				testenv.Must(t, syscall.Statfs(dir, &stat))
				d.FreeDisk = int64(stat.Bavail) * stat.Frsize
			}
			writeZip(t, stuckPath(d.Name, ".zip"), n.DataDir())
			writeJSON(t, stuckPath(d.Name, ".json"), d)
			d.expectStuck(t, release)
			if recipe.room > 0 { // the shortage must be the only obstacle
				d.Flags = []string{"--disk-reserve", "8MiB"}
				d.expectFinished(t, release)
			}
		})
	}
}

// expectStuck checks that a restart does not help the release.
func (d stuckDirectory) expectStuck(t *testing.T, release string) {
	n := d.unpack(t)
	if d.FreeDisk == 0 {
		launchAs(t, release, n)
		awaitContainerCap(t, n)
		return
	}
	startAs(t, release, n)
	time.Sleep(stuckSilence)
	var got messageTotal
	if b := callersOf(n)[0]; consume(t, b, &got) || !throttled(t, b, sendRequest(stuckQueue, "new")) {
		t.Errorf("the release is not stuck: it delivered %d of %d messages", got.Count, d.Pending.Count)
	}
}

func awaitContainerCap(t *testing.T, n *fault.Node) {
	awaitTrue(t, "the end of the memory", func() bool { return peakResident(t, n) > containerCap })
}

// fillDiskWithSchedules creates schedules that would free their space by firing, and lets their time pass.
func fillDiskWithSchedules(t *testing.T, n *fault.Node) (pending messageTotal) {
	b, due := callersOf(n)[0], recordingTime.Add(time.Hour)
	for {
		input := fmt.Sprint(pending.Count, strings.Repeat("x", 250_000))
		if throttled(t, b, restRequest(fmt.Sprint("POST /schedules/s", pending.Count), object{
			"ScheduleExpression": due.Format("at(2006-01-02T15:04:05)"), "ActionAfterCompletion": "DELETE",
			"FlexibleTimeWindow": object{"Mode": "OFF"}, "Target": object{"Arn": queueARN + stuckQueue, "RoleArn": roleARN, "Input": input},
		})) {
			break
		}
		pending.add(input, 1)
	}
	setClocks(t, due.Add(time.Second), n)
	// Only a log entry keeps the new time across a restart.
	insist(t, b, queueRequest("SetQueueAttributes", stuckQueue, "Attributes", object{"VisibilityTimeout": "60"}))
	time.Sleep(stuckSilence)
	return pending
}

// fillDiskWithFanOuts puts events faster than two buses fan them out, and empties the queue once deliveries stop.
// Each event becomes 125 messages of one byte.
func fillDiskWithFanOuts(t *testing.T, n *fault.Node) (pending messageTotal) {
	b, constant := callersOf(n)[0], object{"Arn": queueARN + stuckQueue, "Input": "1"}
	insist(t, b, eventsRequest("CreateEventBus", object{"Name": "next"}))
	putRule(t, b, "default", "forward", fromSource("shop"), fiveTargets(object{"Arn": busARN + "next"})...)
	for i := range 5 {
		putRule(t, b, "next", fmt.Sprint("deliver", i), fromSource("shop"), fiveTargets(constant)...)
	}
	for i := range 100 { // these match nothing, and slow the fan-out down
		for _, bus := range []string{"default", "next"} {
			putRule(t, b, bus, fmt.Sprint("other", i), fromSource("other"), fiveTargets(constant)...)
		}
	}
	events := slices.Repeat([]object{{"x": strings.Repeat("x", 100_000)}}, 10)
	accepted := 0
	for !throttled(t, b, eventRequest("default", "shop", events...)) {
		accepted += len(events)
	}
	client, delivered := newSQSClient(n), -1
	for previous := 0; delivered != previous; time.Sleep(stuckSilence) {
		previous, delivered = delivered, queueLength(t, client, stuckQueue)
	}
	insist(t, b, queueRequest("PurgeQueue", stuckQueue)) // receiving the messages instead would make the zip file much larger
	t.Logf("%d of %d messages were delivered", delivered, 125*accepted)
	pending.add("1", 125*accepted-delivered)
	return pending
}

// fillMemoryWithParsedEvents forwards one event with a long array to 20 buses, each of which parses it.
// Nothing is consumed, so the queue may already have some of the messages.
func fillMemoryWithParsedEvents(t *testing.T, n *fault.Node) (pending messageTotal) {
	b, queue := callersOf(n)[0], queueARN+stuckQueue
	var forwards []object
	for i := range 20 {
		bus := fmt.Sprint("b", i)
		insist(t, b, eventsRequest("CreateEventBus", object{"Name": bus}))
		putRule(t, b, bus, "path", fromSource("shop"), object{"Id": "path", "Arn": queue, "RoleArn": roleARN, "InputPath": "$.detail.k"})
		for j := range 4 { // these scan the array without a match, so that the fan-out takes several entries
			putRule(t, b, bus, fmt.Sprint("scan", j), object{"EventPattern": `{"detail":{"a":[1]}}`}, fiveTargets(object{"Arn": queue})...)
		}
		forwards = append(forwards, object{"Id": bus, "Arn": busARN + bus, "RoleArn": roleARN})
		pending.add("1", 1)
	}
	for i := 0; i < len(forwards); i += 5 {
		putRule(t, b, "default", fmt.Sprint("forward", i), fromSource("shop"), forwards[i:i+5]...)
	}
	insist(t, b, eventRequest("default", "shop", object{"k": 1, "a": make([]int, 500_000)}))
	awaitContainerCap(t, n)
	return pending
}

func fromSource(source string) object { return object{"EventPattern": `{"source":["` + source + `"]}`} }

func fiveTargets(target object) (targets []object) {
	for i := range 5 {
		targets = append(targets, object{"Id": fmt.Sprint(i), "RoleArn": roleARN})
		maps.Copy(targets[i], target)
	}
	return targets
}
