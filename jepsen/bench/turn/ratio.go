package turn

import (
	"fmt"
	"math"
)

// studentT holds the 97.5th percentile of Student's t-distribution for 1 to 30 degrees of
// freedom. Larger samples use the last value, which widens an interval by at most 4%.
var studentT = [...]float64{
	12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228,
	2.201, 2.179, 2.160, 2.145, 2.131, 2.120, 2.110, 2.101, 2.093, 2.086,
	2.080, 2.074, 2.069, 2.064, 2.060, 2.056, 2.052, 2.048, 2.045, 2.042,
}

// Ratio is a geometric mean of ratios, with its 95% confidence interval.
type Ratio struct {
	Mean      float64
	Low, High float64 // 0 and +Inf for a single pair
	Pairs     int     // number of paired values; 0 if the ratio is undefined
}

// PairedRatio estimates a ÷ b, where a[i] and b[i] were measured in the same round. Pairing
// cancels the drift of the machine's speed between rounds. The interval is Student's t on the
// logarithms of the ratios. Values without a partner are ignored. If a paired value is not
// positive, there is no ratio.
func PairedRatio(a, b []float64) Ratio {
	n := min(len(a), len(b))
	if n == 0 {
		return Ratio{}
	}
	logs := make([]float64, n)
	var mean, squares float64
	for i := range logs {
		if a[i] <= 0 || b[i] <= 0 {
			return Ratio{}
		}
		logs[i] = math.Log(a[i] / b[i])
		mean += logs[i] / float64(n)
	}
	for _, l := range logs {
		squares += (l - mean) * (l - mean)
	}
	margin := math.Inf(1)
	if n > 1 {
		margin = studentT[min(n-1, len(studentT))-1] * math.Sqrt(squares/float64(n-1)/float64(n))
	}
	return Ratio{Mean: math.Exp(mean), Low: math.Exp(mean - margin), High: math.Exp(mean + margin), Pairs: n}
}

// String formats r for a table cell, such as "0.81 (0.78 to 0.84)".
func (r Ratio) String() string {
	if r.Pairs == 0 {
		return "–"
	}
	decimals := max(2, 1-int(math.Floor(math.Log10(r.Mean)))) // at least two significant digits
	if r.Pairs == 1 {
		return fmt.Sprintf("%.*f", decimals, r.Mean)
	}
	return fmt.Sprintf("%.*f (%.*f to %.*f)", decimals, r.Mean, decimals, r.Low, decimals, r.High)
}
