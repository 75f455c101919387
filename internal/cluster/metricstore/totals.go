package metricstore

import (
	"maps"
	"slices"
	"strings"
)

// keptTotals is the number of totals with a history: the busiest accounts, and the whole cluster.
const keptTotals = 100

// totalsSchema returns the schema for per-account totals: the same columns, without metric names or dimensions.
func totalsSchema(of *Schema) *Schema {
	totals := &Schema{Name: of.Name + " by account", Keep: keptTotals}
	for _, c := range of.Columns {
		totals.Columns = append(totals.Columns, Column{Kind: c.Kind, Count: c.Count, Chart: c.Chart, Max: c.Max})
	}
	return totals
}

type total struct {
	values row
	busy   uint64
}

// totals adds up the charted columns by account, and those of all accounts under "".
type totals map[string]*total

func (sums totals) add(schema *Schema, account string, values *row, busy uint64) {
	for _, account := range slices.Compact([]string{"", account}) {
		sum := sums[account]
		if sum == nil {
			sum = &total{}
			sums[account] = sum
		}
		sum.busy += busy
		for i, c := range schema.Columns {
			switch {
			case c.Chart == "":
			case c.Max:
				sum.values[i] = max(sum.values[i], values[i])
			default:
				sum.values[i] += values[i]
			}
		}
	}
}

// totalsOf derives the update of the totals table from u. It sums increments, so deleting a series never decreases a
// counter. A total is never marked as existing, so it is tracked only while it has a history.
func totalsOf(schema *Schema, u *update) *update {
	sums := totals{}
	for _, c := range u.changes {
		if c.values != "" {
			account, _, _ := strings.Cut(c.key, terminator)
			values := c.values.unpack()
			sums.add(schema, account, &values, c.busy)
		}
	}
	derived := &update{minute: u.minute, info: u.info}
	for _, account := range slices.Sorted(maps.Keys(sums)) {
		sum := sums[account]
		derived.changes = append(derived.changes, change{key: seriesKey(account, nil), busy: sum.busy, values: pack(sum.values[:], allColumns, "")})
	}
	return derived
}
