package target

import "strings"

// IsDefaultRole reports whether an ARN is one of the placeholders that the console and the resources file give to a
// target for which the user names no role.
func IsDefaultRole(arn string) bool {
	return strings.HasSuffix(arn, ":role/holdfast-console") || strings.HasSuffix(arn, ":role/holdfast-resources")
}
