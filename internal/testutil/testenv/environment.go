package testenv

import (
	"os"
	"strings"
)

// ClearEnvironment unsets the variables that configure the holdfast command. Call it in TestMain.
func ClearEnvironment() {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "HOLDFAST_") || strings.HasPrefix(name, "AWS_") || name == "NOTIFY_SOCKET" {
			_ = os.Unsetenv(name)
		}
	}
}
