package cmdutil

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// ByteSize is a number of bytes, written as 512MiB, 1.5g or plainly.
type ByteSize int64

// byteUnits are in lower case. A letter alone is binary, as for Docker and the JVM.
var byteUnits = map[string]ByteSize{
	"": 1, "b": 1,
	"k": 1 << 10, "ki": 1 << 10, "kib": 1 << 10, "kb": 1e3,
	"m": 1 << 20, "mi": 1 << 20, "mib": 1 << 20, "mb": 1e6,
	"g": 1 << 30, "gi": 1 << 30, "gib": 1 << 30, "gb": 1e9,
	"t": 1 << 40, "ti": 1 << 40, "tib": 1 << 40, "tb": 1e12,
}

// binaryUnits are those in which sizes are shown, the largest first.
var binaryUnits = []string{"TiB", "GiB", "MiB", "KiB"}

// unitSize is 0 for an unknown unit.
func unitSize(name string) ByteSize { return byteUnits[strings.ToLower(name)] }

var (
	decimalForm = regexp.MustCompile(`^\d+(\.\d+)?`)
	errSize     = errors.New("not a valid size below 8 EiB")
)

// ParseByteSize rounds down to whole bytes. A fraction needs a unit: 500.000 is
// not taken for 500 bytes.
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

// String is the size in the largest binary unit that divides it.
func (s ByteSize) String() string {
	for _, name := range binaryUnits {
		if unit := unitSize(name); s >= unit && s%unit == 0 {
			return fmt.Sprintf("%d%s", s/unit, name)
		}
	}
	return strconv.FormatInt(int64(s), 10)
}

// SizeText is n bytes in the largest binary unit that it reaches.
func SizeText(n int64) string {
	for _, name := range binaryUnits {
		if unit := unitSize(name); n >= int64(unit) {
			return fmt.Sprintf("%.1f %s", float64(n)/float64(unit), name)
		}
	}
	return fmt.Sprintf("%d B", n)
}
