package metricdata

import "testing"

func TestOrderOfDimensionsIsNotSignificant(t *testing.T) {
	a := Metric{"shop", "Orders", []Dimension{{"Zone", "1"}, {"App", "web"}}}
	b := Metric{"shop", "Orders", []Dimension{{"App", "web"}, {"Zone", "1"}}}
	if !a.Equal(b) {
		t.Errorf("%v does not equal %v", a, b)
	}
	if a.Dimensions[0].Name != "Zone" {
		t.Errorf("Equal reordered its receiver: %v", a)
	}
	if b.Dimensions = b.Dimensions[:1]; a.Equal(b) {
		t.Errorf("%v equals %v, which has a subset of its dimensions", a, b)
	}
}
