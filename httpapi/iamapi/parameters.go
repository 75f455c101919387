package iamapi

import (
	"slices"
	"strings"

	"holdfast.internal/iam"
)

// reject records the first parameter validation error, which authorize later returns.
func (c *call) reject(message string) {
	if c.invalid == nil {
		c.invalid = &Error{iam.ValidationError, message}
	}
}

// violate is like reject, but words the error as AWS's validator does.
func (c *call) violate(name, constraint string) {
	member := strings.ToLower(name[:1]) + name[1:]
	c.reject("1 validation error detected: Value at '" + member + "' failed to satisfy constraint: Member must " + constraint)
}

// optional reads a parameter that may be absent but not empty, so that an empty UserName cannot default to the caller.
func (c *call) optional(name, absent string) string {
	text, ok := c.In.Text(name)
	if !ok {
		return absent
	}
	if text == "" {
		c.violate(name, "have length greater than or equal to 1")
	}
	return text
}

func (c *call) required(name string) string {
	text := c.optional(name, "")
	if text == "" {
		c.violate(name, "not be null")
	}
	return text
}

// oneOf reads a parameter that must have one of the given values. absent is its default.
func (c *call) oneOf(name, absent string, values ...string) string {
	text := c.optional(name, absent)
	if !slices.Contains(values, text) {
		c.violate(name, "satisfy enum value set: ["+strings.Join(values, ", ")+"]")
	}
	return text
}

func (c *call) flag(name string) bool { return c.oneOf(name, "false", "true", "false") == "true" }
