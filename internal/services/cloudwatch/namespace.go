package cloudwatch

import "strings"

// IsReserved reports whether a namespace is for built-in metrics, and so closed to custom ones.
func IsReserved(namespace string) bool {
	return strings.HasPrefix(namespace, "AWS/") || strings.HasPrefix(namespace+"/", "Holdfast/")
}
