package awscbor

import (
	"encoding/hex"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/wire"
)

// member is the start of a CBOR map, in hex, whose only key is "v".
const member = "a1 6176"

var conversions = []struct{ name, cbor, want string }{
	{"empty body", "", ""},
	{"integers", member + "83 00 20 1bffffffffffffffff", `{"v":[0,-1,18446744073709551615]}`},
	{"half, single and double floats", member + "83 f93e00 fa3fc00000 fb4014000000000000", `{"v":[1.5,1.5,5.0]}`},
	{"special floats", member + "83 f97e00 f97c00 f9fc00", `{"v":["NaN","Infinity","-Infinity"]}`},
	{"simple values", member + "84 f4 f5 f6 f7", `{"v":[false,true,null,null]}`},
	{"null member", member + "f6", `{"v":null}`},
	{"timestamps", member + "82 c11a514b67b0 c1fb41d452d9ec200000", `{"v":[1363896240,1363896240.5]}`},
	{"blob", member + "43 010203", `{"v":"AQID"}`},
	{"escapes", member + "62 2200", `{"v":"\"\u0000"}`},
	{"indefinite lengths", "bf 6176 9f 7f 6161 6162 ff bf ff ff ff", `{"v":["ab",{}]}`},
	{"wide heads", member + "98 02 1b0000000000000001 79 0001 61", `{"v":[1,"a"]}`},
	{"self-described item", member + "d9d9f7 01", `{"v":1}`},

	{"too many values", member + "98 ff" + strings.Repeat("99 1000"+strings.Repeat("a0", 4096), 255), string(errTooMany)},
	{"not a map", "80", "The request is not a CBOR map."},
	{"deep arrays", member + strings.Repeat("81", 1<<19) + "00", "The request is nested more than 16 levels deep."},
	{"deep tags", member + strings.Repeat("c1", 1<<19) + "00", "The request is nested more than 16 levels deep."},
	{"huge announced array", member + "9b 0000010000000000", "The request has a list or map with more than 4096 elements."},
	{"huge announced map", "ba ffffffff", "The request has a list or map with more than 4096 elements."},
	{"long indefinite array", member + "9f" + strings.Repeat("00", 5000) + "ff", "The request has a list or map with more than 4096 elements."},
	{"huge announced string", member + "7b 0000010000000000", string(errInvalid)},
	{"missing break", "bf 6176 00", string(errInvalid)},
	{"trailing data", "a0 00", string(errInvalid)},
	{"integer key", "a1 00 00", string(errInvalid)},
	{"invalid UTF-8", member + "61 ff", string(errInvalid)},
	{"timestamp of a map", member + "c1 a0", string(errInvalid)},
	{"bignum", member + "c2 41 01", "The CBOR tag 2 is not supported."},
}

func fromHex(text string) []byte {
	data, _ := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	return data
}

func TestToJSON(t *testing.T) {
	for _, c := range conversions {
		text, err := ToJSON(fromHex(c.cbor))
		got := string(text)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestNestingAddsNoWork(t *testing.T) {
	body := fromHex(member + strings.Repeat("81", 12) + "98 64" + strings.Repeat("99 1000"+strings.Repeat("a0", 4096), 100))
	allocations := testing.AllocsPerRun(1, func() {
		if _, err := ToJSON(body); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 20 {
		t.Errorf("got %.0f allocations for 409,600 nested values", allocations)
	}
}

func FuzzToJSON(f *testing.F) {
	for _, c := range conversions {
		if len(c.cbor) < 100 {
			f.Add(fromHex(c.cbor))
		}
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		text, err := ToJSON(body)
		if err == nil && len(body) > 0 && (!json.Valid(text) || len(text) > 10*len(body)) {
			t.Errorf("got %s", text)
		}
	})
}

func TestWriter(t *testing.T) {
	var w Writer
	l := wire.List{JSON: "l"}
	w.Begin(nil)
	w.Time("t", time.UnixMilli(1363896240500))
	w.OpenList(l)
	w.FloatItem(l, 5)
	w.Item(l, "\xff")
	w.OpenStruct(l)
	w.Int("i", -1)
	w.CloseStruct(l)
	w.CloseList(l)
	want := fromHex("bf 6174 c1fb41d452d9ec200000 616c 9f fb4014000000000000 63efbfbd bf 6169 20 ff ff ff")
	if got := w.End(); string(got) != string(want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
