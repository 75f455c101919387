package cmdutil

import (
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"
)

// ValueReaders returns the kong mappers that parse all flag values, whether they come from the command line, the
// environment, the config file or `settings set` (docs/configuration.md). Their errors describe the expected format to
// the user instead of repeating the messages of Go's parsers.
func ValueReaders() []kong.Option {
	text := valueReader[string]{"a value", func(text string) (string, error) { return text, nil }}
	network := valueReader[netip.Prefix]{"a network such as 10.0.0.0/8, or 10.0.0.1/32 for one address", netip.ParsePrefix}
	return []kong.Option{
		text.single(), text.list(), network.list(),
		valueReader[int]{"a whole number", strconv.Atoi}.single(),
		valueReader[uint64]{"a whole number, 0 or more", parseCount}.single(),
		valueReader[time.Duration]{"a duration such as 250ms, 10s or 1h30m", parseDuration}.single(),
		valueReader[FunctionTimeout]{"a duration such as 30s, or NAME=2m for one function", parseFunctionTimeout}.list(),
		valueReader[Validity]{"a duration with a unit, from 1s to 100y, such as 12h, 90d or 2y", parseValidity}.single(),
		valueReader[ByteSize]{"a size such as 512MiB or 1GiB", ParseByteSize}.single(),
		kong.TypeMapper(reflect.TypeFor[bool](), kong.MapperFunc(decodeBool)),
		kong.NamedMapper(PathType, kong.MapperFunc(decodePath)),
	}
}

// valueReader parses flag values of type T, ignoring surrounding white space.
type valueReader[T any] struct {
	wanted string
	parse  func(text string) (T, error)
}

func (r valueReader[T]) read(text string) (reflect.Value, error) {
	value, err := r.parse(strings.TrimSpace(text))
	if err != nil {
		return reflect.Value{}, fmt.Errorf("%q: expected %s", text, r.wanted)
	}
	return reflect.ValueOf(value), nil
}

// single returns the mapper for flags of type T. Enum values are case-insensitive.
func (r valueReader[T]) single() kong.Option {
	return kong.TypeMapper(reflect.TypeFor[T](), kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
		text, err := PopValue(ctx, r.wanted)
		if err != nil {
			return err
		}
		if ctx.Value.Enum != "" {
			text = strings.ToLower(text)
		}
		value, err := r.read(text)
		if err != nil {
			return err
		}
		target.Set(value)
		return nil
	}))
}

// list returns the mapper for []T flags. Commas or newlines separate the items, unless the tag has sep:"none".
func (r valueReader[T]) list() kong.Option {
	return kong.TypeMapper(reflect.TypeFor[[]T](), kong.MapperFunc(func(ctx *kong.DecodeContext, target reflect.Value) error {
		text, err := PopValue(ctx, r.wanted)
		if err != nil {
			return err
		}
		items := []string{text}
		if ctx.Value.Tag.Get("sep") != "none" {
			items = kong.SplitEscaped(strings.ReplaceAll(text, "\n", ","), ',')
		}
		for _, item := range items {
			if strings.TrimSpace(item) == "" {
				continue
			}
			value, err := r.read(item)
			if err != nil {
				return err
			}
			target.Set(reflect.Append(target, value))
		}
		return nil
	}))
}

// PopValue consumes a flag's value from the command line. wanted describes the expected value in the error message.
func PopValue(ctx *kong.DecodeContext, wanted string) (string, error) {
	token := ctx.Scan.Pop()
	if !token.IsValue() && !isNegative(token.String()) { // reached the end of the command line or the next flag
		return "", fmt.Errorf("expected %s", wanted)
	}
	return token.String(), nil
}

// isNegative reports whether text, which looks like a flag, is actually a negative number.
func isNegative(text string) bool {
	digits, ok := strings.CutPrefix(text, "-")
	return ok && strings.IndexAny(digits, "0123456789") == 0
}

// decodeBool parses a boolean flag. A flag without a value means true.
func decodeBool(ctx *kong.DecodeContext, target reflect.Value) error {
	text := "true"
	if ctx.Scan.Peek().Type == kong.FlagValueToken {
		text = ctx.Scan.Pop().String()
	}
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "yes", "on", "1":
		target.SetBool(true)
	case "false", "no", "off", "0":
		target.SetBool(false)
	default:
		return fmt.Errorf("%q: expected true or false, yes or no, on or off, 1 or 0", text)
	}
	return nil
}

func parseCount(text string) (uint64, error) { return strconv.ParseUint(text, 10, 64) }

// Units of durations, beyond those of package time.
const (
	Day  = 24 * time.Hour
	Year = 365 * Day
)

var (
	spacedUnit = regexp.MustCompile(`(\d)\pZ*(\pL+)\pZ*`)
	longUnit   = regexp.MustCompile(`[\d.]+[dy]`)
)

// parseDuration extends time.ParseDuration with days and years, case-insensitive units, and spaces around units. A bare
// number means seconds, as everywhere in SQS.
func parseDuration(text string) (time.Duration, error) {
	if decimalForm.FindString(text) == text {
		text += "s"
	}
	text = spacedUnit.ReplaceAllString(strings.ToLower(text), "$1$2")
	return time.ParseDuration(longUnit.ReplaceAllStringFunc(text, inHours))
}

// inHours converts days ("2d") or years ("1y") to hours. Malformed text is returned as is for the caller to reject.
func inHours(text string) string {
	n, err := strconv.ParseFloat(text[:len(text)-1], 64)
	if err != nil {
		return text
	}
	unit := Day
	if strings.HasSuffix(text, "y") {
		unit = Year
	}
	return strconv.FormatFloat(n*unit.Hours(), 'f', -1, 64) + "h"
}

// Normalize parses text as a value of flag and returns its canonical form.
func Normalize(flag *kong.Flag, text string) (string, error) {
	value := reflect.New(flag.Target.Type()).Elem()
	ctx := &kong.DecodeContext{Value: flag.Value, Scan: kong.ScanAsType(kong.FlagValueToken, text)}
	if err := flag.Mapper.Decode(ctx, value); err != nil {
		return "", err
	}
	if items, ok := reflect.TypeAssert[[]string](value); ok {
		return strings.Join(items, ","), nil
	}
	if items, ok := reflect.TypeAssert[[]FunctionTimeout](value); ok {
		return JoinFunctionTimeouts(items), nil
	}
	return fmt.Sprint(value), nil
}

// Validity is a lifetime that requires a unit, because a user who types 365 does not mean seconds.
type Validity time.Duration

func parseValidity(text string) (Validity, error) {
	d, err := parseDuration(text)
	if err != nil || d < time.Second || d > 100*Year || decimalForm.FindString(text) == text {
		return 0, errors.New("no validity")
	}
	return Validity(d), nil
}

// EnvPrefix is the prefix of the environment variables that set flags.
const EnvPrefix = "HOLDFAST"

// AdminVariable is the environment variable for --admin: serve listens there, and other commands connect to it.
const AdminVariable = EnvPrefix + "_ADMIN"

// IsLoopback reports whether host is localhost or a loopback address.
func IsLoopback(host string) bool {
	if host == "localhost" {
		return true
	}
	address, err := netip.ParseAddr(host)
	return err == nil && address.Unmap().IsLoopback()
}
