package datacmd

import (
	"fmt"
	"os"
	"strings"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// warnOfIgnoredProfile reports a profile that other tools would sign with. A profile is usually meant
// for AWS, and its key and region would change the account and the ARNs of what is imported.
func warnOfIgnoredProfile(out *cmdutil.Console) {
	if adminclient.SelectedProfile() != "" && os.Getenv("AWS_ACCESS_KEY_ID") == "" {
		cmdutil.Remark(out, "ignoring the key and region of AWS_PROFILE: import uses only AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION")
	}
}

// warnOfIgnoredEndpoint reports an endpoint variable that points somewhere else. Only --endpoint
// selects the target, because during a migration those variables often name the old broker.
func warnOfIgnoredEndpoint(out *cmdutil.Console, endpoint string) {
	for _, name := range []string{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_SQS", "AWS_ENDPOINT_URL_SNS"} {
		if value := os.Getenv(name); value != "" && strings.TrimSuffix(value, "/") != strings.TrimSuffix(endpoint, "/") {
			cmdutil.Remark(out, fmt.Sprintf("ignoring %s: only --endpoint selects the target broker", name))
		}
	}
}
