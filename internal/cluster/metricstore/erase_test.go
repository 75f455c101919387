package metricstore

import (
	"bytes"
	"runtime"
	"sync"
	"testing"
	"time"
)

func TestErasedAccountStaysErasedAndKeepsItsNewMetrics(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s, neighbor := d.open(), Metric{Account: "111111111111", Namespace: "App", Name: "m"}
	saveMinute(s, 0)
	s.Put(2, start+1, []Datum{{neighbor, "", start, one(7)}})
	deleted := (start + 1).Start(time.Minute)
	s.EraseAccount(account, deleted, start+1)
	add(s, start+1, reading("secret-queue", 2)) // a sample taken before the account was deleted
	s.Save()
	if listed, _ := s.List(Filter{Account: account}, "", 10); len(listed) > 0 || bytes.Contains(d.contents(), []byte("secret")) {
		t.Errorf("got %v, and the file %q", listed, d.contents())
	}
	for _, row := range s.Chart(d.schemas[0], "depth").PastTotal(0, account).Rows {
		if row.Values[0] != 0 {
			t.Errorf("got the total %v", row)
		}
	}
	saveMinute(s, 2)

	restarted := d.open()
	restarted.EraseAccount(account, deleted, start+1) // log replay repeats the erasure
	for _, s := range []*Store{s, restarted} {
		expectSaved(t, s, "- - 3")
		expect(t, s, neighbor, "7 - -")
	}
}

func TestEraseAccountDoesNotWaitForSave(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s := d.open()
	saveMinute(s, 0)
	s.file.DiskIsLow = func() bool { // runs inside Save, so EraseAccount would deadlock if it waited for Save
		s.EraseAccount(account, (start + 1).Start(time.Minute), start+1)
		return false
	}
	if s.Save(); bytes.Contains(d.contents(), []byte("secret")) {
		t.Errorf("got the file %q", d.contents())
	}
}

func TestAccountErasedDuringSaveIsGoneAfterTheNextSave(t *testing.T) {
	d := newDisk(t, testSchema(10))
	s := d.open()
	for i := 0; i < 20; i += 2 {
		m := start + Minute(i)
		add(s, m, reading("secret-queue", 1))
		var saving sync.WaitGroup
		saving.Go(s.Save)
		runtime.Gosched()
		s.EraseAccount(account, (m + 1).Start(time.Minute), m+1)
		saving.Wait()
		if s.Save(); bytes.Contains(d.contents(), []byte("secret")) {
			t.Fatalf("got the file %q", d.contents())
		}
	}
}
