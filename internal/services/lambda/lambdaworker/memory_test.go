package lambdaworker

import (
	"fmt"
	"testing"
)

func TestOneAccountsHangingFunctionsLeaveMemoryForOthers(t *testing.T) {
	m := newMemory(64 << 20)
	for i := range 1000 {
		m.tryAcquire("hanging", fmt.Sprint(i), callBytes)
	}
	if !m.tryAcquire("other", "f", callBytes) {
		t.Error("another account cannot start a call")
	}
	for function, bytes := range m.held {
		if function != "f" {
			m.release("hanging", function, bytes)
		}
	}
	if len(m.byAccount) != 1 {
		t.Errorf("got %v, want only the other account to hold memory", m.byAccount)
	}
}

func TestHangingFunctionsLeaveMemoryForTheirOwnAccount(t *testing.T) {
	const record = 256 << 10
	m := newMemory(1 << 30)
	hang := func(account, function string) {
		for m.tryAcquire(account, function, record) {
		}
	}
	for i := range 8 {
		hang("own", fmt.Sprint(i))
	}
	hang("other", "f")
	if got := m.held["f"]; got < 12<<20 {
		t.Errorf("got %d bytes for another account, want half of the reserve", got)
	}
	if !m.tryAcquire("own", "healthy", callBytes) {
		t.Error("a healthy function cannot start a call")
	}
	m.release("other", "f", m.held["f"])
	if hang("third", "f"); m.held["f"] < 12<<20 {
		t.Errorf("got %d bytes after a release, want half of the reserve", m.held["f"])
	}
}
