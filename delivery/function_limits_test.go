package delivery

import (
	"net/http"
	"testing"
	"time"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/testutil/testenv"
)

const tenant = "111111111111"

func created(name string, timeout time.Duration, reserved int) binding.Callee {
	return binding.Callee{Query: binding.Query{Account: tenant, Name: name, Created: true, Isolated: true}, Timeout: timeout, Reserved: reserved}
}

func TestLimitsOfCreatedFunctions(t *testing.T) {
	const s = time.Second
	functions, err := Rules{
		Timeout: 15 * s, FunctionTimeout: "40s,plain=50s," + tenant + "/set=60s", FunctionConcurrency: "7,plain=8," + tenant + "/set=9",
		Functions: "*=http://{name}.{account}," + tenant + "/emulated=http://E" + emulatorPath + "," + tenant + "/plain:live=http://live",
	}.ParseFunctions()
	testenv.Must(t, err)
	for _, c := range []struct {
		callee binding.Callee
		want   FunctionLimits
	}{
		{created("plain", 3*s, 0), FunctionLimits{tenant + "/plain", 7, 3 * s, 3 * s}},
		{created("plain:live", 3*s, 2), FunctionLimits{tenant + "/plain", 2, 3 * s, 3 * s}},
		{created("plain:other", 3*s, 2), FunctionLimits{}},
		{created("set", 3*s, 2), FunctionLimits{tenant + "/set", 9, 60 * s, 60 * s}},
		{created("emulated", 3*s, 5), FunctionLimits{"//e", 1, 900 * s, 3 * s}},
		{created("a.b", 3*s, 0), FunctionLimits{}},
	} {
		got, _ := functions.Resolve(c.callee)
		equal(t, c.callee.Name, got, c.want)
	}
}

func TestInvalidEntriesAreRejected(t *testing.T) {
	for _, entry := range []string{"1/f=http://a", "f*=http://a", "*:live=http://a", "*=http://a/{nme}", "*=http://a:{name}", "*=http://a,*=http://b", "f=http://{name}"} {
		if _, err := (Rules{Functions: entry}).ParseFunctions(); err == nil {
			t.Errorf("%s was accepted", entry)
		}
	}
}

func TestPatternsObeyTheAddressRules(t *testing.T) {
	s := startServer(t, func(http.ResponseWriter, *http.Request) {})
	rules := Rules{Functions: "f=" + s.URL + ",*=" + s.URL + "/{account}/{name}"}
	c, r := newClient(t, rules, Site{}), invocation("g")
	r.Callee = created("g", time.Minute, 0)
	expect(t, c, invocation("f"), delivered) // leaves a connection open, which the pattern must not use
	s.take(t, 1)
	expect(t, c, r, Result{Retryable, AddressRefused, 0, "loopback"})
	equal(t, "outcome", c.Invoke(t.Context(), Invocation{Function: r.Endpoint, Callee: r.Callee}).Outcome, NotReached)

	configure(t, c, rules, Site{Loopback: true})
	expect(t, c, r, delivered)
	first := s.take(t, 1)[0]
	equal(t, "path", first.RequestURI, "/"+tenant+"/g")
	expect(t, c, invocation("g"), Result{Retryable, NotConfigured, 0, "function:g"})

	rules.Functions += ",h=" + s.URL
	configure(t, c, rules, Site{Loopback: true})
	expect(t, c, r, delivered)
	equal(t, "connection after binding another function", s.take(t, 1)[0].RemoteAddr, first.RemoteAddr)
}
