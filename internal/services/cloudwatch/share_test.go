package cloudwatch_test

import (
	"reflect"
	"strconv"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/raftfsm"
)

func (m *machine) activateShares() { m.Must(raftfsm.SetVersion{Version: share.Version}) }

func TestAccountKeepsItsShareOfSeries(t *testing.T) {
	m := newMachine(t)
	m.Must(putSeries(own, "None", 0, cloudwatch.MaxSeries)) // shares are not active yet, so no owner is recorded
	m.activateShares()
	m.Must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: other}}})
	m.Expect(putSeries(other, "None", 0, 51), cloudwatch.TooManySeries)
	m.Must(putSeries(other, "None", 0, 50))
	m.Must(putSeries(own, "None", 0, cloudwatch.MaxSeries))
	m.Expect(putSeries(own, "Count", 0, 1), cloudwatch.TooManySeries)
	m.Expect(putSeries(other, "Count", 0, 1), cloudwatch.TooManySeries)

	m.View(func(v raftfsm.View) {
		var section []byte
		state := v.State(cloudwatch.Name)
		state.Snapshot().Encode(share.Version, func(part []byte) { section = append(section, part...) })
		if restored, err := cloudwatch.Service.Restore(section, share.Version); err != nil || !reflect.DeepEqual(restored, state) {
			t.Errorf("the restored state differs: %v", err)
		}
	})

	m.Must(iam.Update{Changes: []iam.Change{iam.DeleteAccount{ID: other}, iam.CreateAccount{ID: other}}})
	m.Must(putSeries(other, "Count", 0, 50))
}

func TestAccountKeepsItsShareOfAlarms(t *testing.T) {
	m := newMachine(t)
	m.activateShares()
	for i := range cloudwatch.MaxAlarms {
		m.put(strconv.Itoa(i))
	}
	for i := range 50 {
		m.Must(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: strconv.Itoa(i)}})
	}
	m.Expect(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: "x"}}, cloudwatch.TooManyAlarms)
	m.Expect(cloudwatch.PutAlarm{Key: key("x")}, cloudwatch.TooManyAlarms)
	m.Must(cloudwatch.DeleteAlarms{Account: own, Names: []string{"0"}})
	m.put("x")
}

func TestAccountKeepsItsShareOfHistory(t *testing.T) {
	m := newMachine(t)
	m.activateShares()
	m.Must(cloudwatch.PutAlarm{Key: cloudwatch.Key{Account: other, Name: "quiet"}})
	othersItems := func() (n int) {
		m.View(func(v raftfsm.View) {
			n = len(cloudwatch.History(v, cloudwatch.ListHistory{Account: other, Limit: 10}).Items)
		})
		return n
	}
	var names []string
	for i := range 200 {
		names = append(names, strconv.Itoa(i))
		m.put(names[i])
	}
	for i := range 51 {
		m.Must(cloudwatch.SetActionsEnabled{Account: own, Names: names, Enabled: i%2 == 1})
	}
	equal(t, len(m.history("")), 10_000)
	equal(t, othersItems(), 1)

	reason := string(make([]byte, 100_000))
	for _, name := range names {
		transition := m.evaluate(name, alarm)
		transition.Status.Reason = reason
		m.record(transition)
	}
	equal(t, len(m.history("")), 16<<20/100_003)
	equal(t, othersItems(), 1)
}
