package binding

import "testing"

func TestTheMostSpecificEntryServesAFunction(t *testing.T) {
	const entries = "pay=pay,pay:v2=v2,1/pay=own,2/*=two/{name},"
	for _, tt := range []struct {
		pattern string
		query   Query
		want    string
	}{
		{"*=x", Query{Account: "0", Name: "pay", Created: true}, "pay"},
		{"*=x", Query{Account: "1", Name: "pay", Isolated: true}, "own"},
		{"*=x", Query{Account: "0", Name: "pay:v2", Created: true}, "v2"},
		{"*=x", Query{Account: "0", Name: "pay:v3"}, "pay"},
		{"*=x", Query{Account: "0", Name: "pay:v3", Created: true}, ""},
		{"*=x", Query{Account: "0", Name: "ship:$LATEST", Created: true}, "x"},
		{"*=x", Query{Account: "0", Name: "ship"}, ""},
		{"*=x", Query{Account: "0", Name: "1/pay"}, ""},
		{"*=x", Query{Account: "0", Name: "*"}, ""},
		{"*=x", Query{Account: "2", Name: "pay", Created: true, Isolated: true}, "two/pay"},
		{"*={name}", Query{Account: "3", Name: "pay", Created: true, Isolated: true}, ""},
		{"*={name}.{account}", Query{Account: "3", Name: "pay", Created: true, Isolated: true}, "pay.3"},
	} {
		if got, ok := Parse(entries + tt.pattern).Resolve(tt.query); got.URL != tt.want || ok != (tt.want != "") {
			t.Errorf("%+v with %s: got %+v, want %q", tt.query, tt.pattern, got, tt.want)
		}
	}
}
