package semaphore

import (
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestFairServesANewcomerAheadOfABacklog(t *testing.T) {
	for name, busy := range map[string]func(i int) (account, resource string){
		"of another resource":                  func(int) (string, string) { return "own", "busy" },
		"of many resources of another account": func(i int) (string, string) { return "other", strconv.Itoa(i) },
	} {
		synctest.Test(t, func(t *testing.T) {
			const backlog = 100
			s, start := Fair{Limit: 2}, time.Now()
			var callers sync.WaitGroup
			var held atomic.Int64
			for i := range backlog {
				account, resource := busy(i)
				callers.Go(func() {
					s.Do(account, resource, func() {
						if held.Add(1) > 2 {
							t.Errorf("backlog %s: more than two callers hold a slot", name)
						}
						time.Sleep(time.Second)
						held.Add(-1)
					})
				})
			}
			synctest.Wait()
			s.Do("own", "quiet", func() {})
			if waited := time.Since(start); waited != time.Second {
				t.Errorf("backlog %s: the newcomer waited %v, want one turn", name, waited)
			}
			if callers.Wait(); time.Since(start) != backlog/2*time.Second {
				t.Errorf("backlog %s: it took %v, so a slot was idle", name, time.Since(start))
			}
		})
	}
}

func TestFairPutsOneWaiterOfEachResourceAheadOfANewcomer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit, resources = 4, 20
		s, start := Fair{Limit: limit}, time.Now()
		var callers sync.WaitGroup
		for i := range 10 * resources {
			callers.Go(func() { s.Do("own", strconv.Itoa(i%resources), func() { time.Sleep(time.Second) }) })
		}
		synctest.Wait()
		s.Do("own", "quiet", func() {})
		if waited, most := time.Since(start), (resources/limit+1)*time.Second; waited > most {
			t.Errorf("the newcomer waited %v, want at most %v", waited, most)
		}
		callers.Wait()
	})
}
