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
