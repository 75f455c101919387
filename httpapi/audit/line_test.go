package audit

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/wire"
)

// randomText returns a text that cleanText leaves unchanged.
func randomText(r *rand.Rand) string {
	pieces := []string{"name", " ~", `"`, `\`, "<", ">", "&", "\n", "\x00", "\x7f", "ü", "\u2028", "\xff", "@", "?"}
	var text strings.Builder
	for range r.IntN(3) {
		text.WriteString(pieces[r.IntN(len(pieces))])
	}
	return text.String()
}

func randomValues(r *rand.Rand) (values map[string]any) {
	for range r.IntN(12) {
		kinds := []any{randomText(r), r.Int64() - 1<<62, r.Uint64(), 1.5, true, nil, []string{}, []string{randomText(r), randomText(r)}}
		if r.IntN(10) == 0 {
			kinds = []any{randomValues(r)}
		}
		if values == nil {
			values = map[string]any{}
		}
		values[randomText(r)] = kinds[r.IntN(len(kinds))]
	}
	return values
}

// randomize sets every field by reflection, so that the test notices a new field that the encoder lacks.
func randomize(r *rand.Rand, v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(r.Int64N(1<<32), 0).UTC()))
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			randomize(r, field)
		}
	case v.Kind() == reflect.Slice:
		n := r.IntN(3)
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			randomize(r, v.Index(i))
		}
	case v.Kind() == reflect.Map:
		v.Set(reflect.ValueOf(randomValues(r)))
	case v.Kind() == reflect.Bool:
		v.SetBool(r.IntN(2) == 0)
	default:
		v.SetString(randomText(r))
	}
}

func TestLineAgreesWithEncodingJSON(t *testing.T) {
	r, id := rand.New(rand.NewPCG(1, 2)), [16]byte{0: 1, 15: 2}
	for range 500 {
		record := struct {
			Version string `json:"eventVersion"`
			Event
			ID       string `json:"eventID"`
			Type     string `json:"eventType"`
			Category string `json:"eventCategory"`
		}{Version: "1.09", ID: string(wire.AppendUUID(nil, id)), Type: "AwsApiCall", Category: "Management"}
		randomize(r, reflect.ValueOf(&record.Event).Elem())
		if record.Data {
			record.Category = "Data"
		}
		if r.IntN(4) == 0 {
			record.Identity.Type, record.Type = AWSService, "AwsServiceEvent"
		}
		var got lineEncoder
		got.event(&record.Event, id)
		if want, err := json.Marshal(record); err != nil || string(got.buf) != string(want) {
			t.Fatalf("got  %s\nwant %s, %v", got.buf, want, err)
		}
	}
}

func TestUnencodableValueIsOmitted(t *testing.T) {
	e := Event{Request: map[string]any{"bad": make(chan int), "url": "https://u:hunter2@host/?" + strings.Repeat("x", 2*maxRemark)}}
	got, found := strings.CutPrefix(string(e.appendLine([]byte("before\n"))), "before\n")
	if !found || !json.Valid([]byte(got)) {
		t.Errorf("got %s, want a valid line after the previous one", got)
	}
	wantParts(t, got, `"requestParameters":{"omitted":true,"url":"https://****@host/?****"}`)
}
