package adminclient

import (
	"fmt"
	"os"
	"strings"

	"holdfast.internal/internal/cli/cmdutil"
)

// WarnOfIgnoredAWSConfig warns about AWS settings that other AWS tools honor but that this command, which calls the API
// port at endpoint, ignores. Endpoint variables are ignored because during a migration they often point to the old
// broker. A profile is ignored because it is usually meant for AWS, and its key and region would change the account.
func WarnOfIgnoredAWSConfig(out *cmdutil.Console, command, endpoint string) {
	for _, name := range []string{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_SQS", "AWS_ENDPOINT_URL_SNS"} {
		if value := os.Getenv(name); value != "" && strings.TrimSuffix(value, "/") != strings.TrimSuffix(endpoint, "/") {
			cmdutil.Remark(out, fmt.Sprintf("ignoring %s: only --endpoint selects the target broker", name))
		}
	}
	if SelectedProfile() != "" && os.Getenv("AWS_ACCESS_KEY_ID") == "" {
		cmdutil.Remark(out, "ignoring the key and region of AWS_PROFILE: "+command+" uses only AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION")
	}
}
