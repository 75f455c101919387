package fault

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
)

// loopbackHosts returns n loopback addresses that nobody else is likely to use: at 127.0.0.1
// others may take the ports of a node that is down. Only Linux has more than that one.
func loopbackHosts(n int) []string {
	if runtime.GOOS != "linux" {
		return slices.Repeat([]string{"127.0.0.1"}, n)
	}
	a, b := 1+rand.IntN(250), rand.IntN(250)
	hosts := make([]string, n)
	for i := range hosts {
		hosts[i] = fmt.Sprintf("127.%d.%d.%d", a, b, i+1)
	}
	return hosts
}
