// Package awscbor reads and writes the bodies of the Smithy RPC v2 CBOR protocol. The data model is the same as in the
// AWS JSON protocol, so a request is converted to JSON and read by package awsjson.
package awscbor

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsscalar"
)

// ContentType is the media type of requests and responses.
const ContentType = "application/cbor"

// The limits of a request. No action needs more than 7 levels or 1,000 elements.
const (
	maxDepth    = 16
	maxElements = 4096    // per array or map
	maxItems    = 1 << 19 // as many values as package awsjson accepts
)

// Major types, tags and special bytes of RFC 8949.
const (
	majorUnsigned = 0
	majorText     = 3
	majorArray    = 4
	majorMap      = 5
	majorTag      = 6

	tagEpochTime     = 1
	tagSelfDescribed = 55799

	indefiniteLength = 31
	breakCode        = 0xff
)

const (
	errInvalid = wire.ReadError("The request is not valid CBOR.")
	errTooMany = wire.ReadError("The request has too many values.")
)

// decoding checks that an item is well-formed and within the limits before it allocates anything.
var decoding = must(cbor.DecOptions{MaxNestedLevels: maxDepth, MaxArrayElements: maxElements, MaxMapPairs: maxElements}.DecMode())

func must[T any](mode T, err error) T {
	if err != nil {
		panic(err)
	}
	return mode
}

// ToJSON converts a CBOR request to JSON, which is at most 10 times as long. Error texts are meant for the client.
func ToJSON(body []byte) ([]byte, error) {
	if len(body) == 0 {
		return nil, nil
	}
	if body[0]>>5 != majorMap {
		return nil, wire.ReadError("The request is not a CBOR map.")
	}
	c := converter{rest: body}
	err := decoding.Wellformed(body)
	if err == nil {
		c.text = make([]byte, 0, 2*len(body))
		err = c.item()
	}
	switch {
	case err == nil:
		return c.text, nil
	case errors.As(err, new(*cbor.MaxNestedLevelError)):
		return nil, wire.ReadError(fmt.Sprintf("The request is nested more than %d levels deep.", maxDepth))
	case errors.As(err, new(*cbor.MaxArrayElementsError)), errors.As(err, new(*cbor.MaxMapPairsError)):
		return nil, wire.ReadError(fmt.Sprintf("The request has a list or map with more than %d elements.", maxElements))
	case errors.As(err, new(wire.ReadError)):
		return nil, err
	}
	return nil, errInvalid
}

// converter converts well-formed CBOR in one pass. It builds no tree of Go values, which can be a
// hundred times as large as the body.
type converter struct {
	rest  []byte // unread part of the body
	text  []byte
	items int
}

// head is the start of a data item.
type head struct {
	major      byte
	argument   uint64
	indefinite bool
	size       int // in bytes
}

func (c *converter) peek() head {
	info := c.rest[0] & 0x1f
	h := head{major: c.rest[0] >> 5, indefinite: info == indefiniteLength, size: 1}
	switch {
	case info < 24:
		h.argument = uint64(info)
	case !h.indefinite:
		h.size += 1 << (info - 24)
		for _, b := range c.rest[1:h.size] {
			h.argument = h.argument<<8 | uint64(b)
		}
	}
	return h
}

func (c *converter) item() error {
	if c.items++; c.items > maxItems {
		return errTooMany
	}
	switch h := c.peek(); {
	case h.major == majorArray:
		return c.sequence(h, '[', ']', (*converter).item)
	case h.major == majorMap:
		return c.sequence(h, '{', '}', (*converter).member)
	case h.major != majorTag:
		return c.scalar()
	case h.argument == tagEpochTime:
		c.rest = c.rest[h.size:]
		if content := c.peek().major; content > 1 && (c.rest[0] < 0xf9 || c.rest[0] > 0xfb) { // neither an integer nor a float
			return errInvalid
		}
		return c.scalar()
	case h.argument == tagSelfDescribed:
		c.rest = c.rest[h.size:]
		return c.item()
	default:
		return wire.ReadError(fmt.Sprintf("The CBOR tag %d is not supported.", h.argument))
	}
}

// sequence converts an array or a map.
func (c *converter) sequence(h head, open, end byte, element func(*converter) error) error {
	c.rest, c.text = c.rest[h.size:], append(c.text, open)
	for i := uint64(0); i < h.argument || h.indefinite && c.rest[0] != breakCode; i++ {
		if i > 0 {
			c.text = append(c.text, ',')
		}
		if err := element(c); err != nil {
			return err
		}
	}
	if h.indefinite {
		c.rest = c.rest[1:]
	}
	c.text = append(c.text, end)
	return nil
}

func (c *converter) member() error {
	if c.peek().major != majorText {
		return errInvalid
	}
	if err := c.scalar(); err != nil {
		return err
	}
	c.text = append(c.text, ':')
	return c.item()
}

// scalar converts a scalar value. It decodes the most common types itself, because the library allocates per value.
func (c *converter) scalar() (err error) {
	switch h := c.peek(); {
	case h.major == majorUnsigned:
		c.rest, c.text = c.rest[h.size:], strconv.AppendUint(c.text, h.argument, 10)
	case h.major == majorText && !h.indefinite:
		end := h.size + int(h.argument)
		if !utf8.Valid(c.rest[h.size:end]) {
			return errInvalid
		}
		c.rest, c.text = c.rest[end:], awsjson.AppendString(c.text, string(c.rest[h.size:end]))
	default:
		var value any
		if c.rest, err = decoding.UnmarshalFirst(c.rest, &value); err == nil {
			c.text, err = appendScalar(c.text, value)
		}
	}
	return err
}

func appendScalar(dst []byte, value any) ([]byte, error) {
	switch v := value.(type) {
	case nil:
		return append(dst, "null"...), nil
	case bool:
		return strconv.AppendBool(dst, v), nil
	case int64:
		return strconv.AppendInt(dst, v, 10), nil
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return append(awsscalar.AppendFloat(append(dst, '"'), v), '"'), nil
		}
		return awsscalar.AppendFloat(dst, v), nil
	case string:
		return awsjson.AppendString(dst, v), nil
	case []byte:
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v), '"'), nil
	}
	return nil, errInvalid
}
