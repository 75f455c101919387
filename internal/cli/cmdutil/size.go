package cmdutil

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// ByteSize is a number of bytes, written with a unit (512MiB, 1.5g) or as a plain number.
type ByteSize int64

// byteUnits maps lower-case unit names to sizes. A single letter is a binary unit, as in Docker and the JVM.
var byteUnits = map[string]ByteSize{
	"": 1, "b": 1,
	"k": 1 << 10, "ki": 1 << 10, "kib": 1 << 10, "kb": 1e3,
	"m": 1 << 20, "mi": 1 << 20, "mib": 1 << 20, "mb": 1e6,
	"g": 1 << 30, "gi": 1 << 30, "gib": 1 << 30, "gb": 1e9,
	"t": 1 << 40, "ti": 1 << 40, "tib": 1 << 40, "tb": 1e12,
}

// binaryUnits lists the units used to display sizes, largest first.
var binaryUnits = []string{"TiB", "GiB", "MiB", "KiB"}

// unitSize returns the number of bytes in the named unit, or 0 if the unit is unknown.
func unitSize(name string) ByteSize { return byteUnits[strings.ToLower(name)] }

var (
	decimalForm = regexp.MustCompile(`^\d+(\.\d+)?`)
	errSize     = errors.New("not a valid size below 8 EiB")
)

// ParseByteSize parses a size and rounds it down to whole bytes. A fraction requires a unit, so that "500.000" is not
// misread as 500 bytes.
func ParseByteSize(text string) (ByteSize, error) {
	digits := decimalForm.FindString(text)
	unit := unitSize(strings.TrimSpace(text[len(digits):]))
	number, ok := new(big.Rat).SetString(digits)
	if !ok || unit == 0 || unit == 1 && strings.Contains(digits, ".") {
		return 0, errSize
	}
	size := new(big.Int).Mul(number.Num(), big.NewInt(int64(unit)))
	if size.Quo(size, number.Denom()); !size.IsInt64() {
		return 0, errSize
	}
	return ByteSize(size.Int64()), nil
}

// String formats the size in the largest binary unit that divides it evenly.
func (s ByteSize) String() string {
	for _, name := range binaryUnits {
		if unit := unitSize(name); s >= unit && s%unit == 0 {
			return fmt.Sprintf("%d%s", s/unit, name)
		}
	}
	return strconv.FormatInt(int64(s), 10)
}

// SizeText formats n bytes for display, in the largest binary unit that does not exceed n.
func SizeText(n int64) string {
	for _, name := range binaryUnits {
		if unit := unitSize(name); n >= int64(unit) {
			return fmt.Sprintf("%.1f %s", float64(n)/float64(unit), name)
		}
	}
	return fmt.Sprintf("%d B", n)
}
