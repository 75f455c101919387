package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"
)

// importEnvironment returns the AWS variables for an import. If the environment has no key, the
// selected profile supplies the key and the default region. The default profile is never used:
// its key is usually meant for AWS, and would change the account that --only-account imports into.
func importEnvironment(out *console) func(string) string {
	profile := selectedProfile()
	if profile == "" || os.Getenv("AWS_ACCESS_KEY_ID") != "" {
		return os.Getenv
	}
	credentials, err := profileCredentials(profile)
	if err == nil && credentials.key.Secret == "" {
		err = fmt.Errorf("%s has no aws_secret_access_key", credentials.source)
	}
	if err != nil {
		remark(out, "ignoring AWS_PROFILE: "+err.Error())
		return os.Getenv
	}
	fromProfile := map[string]string{
		"AWS_ACCESS_KEY_ID":     credentials.key.ID,
		"AWS_SECRET_ACCESS_KEY": credentials.key.Secret,
		"AWS_DEFAULT_REGION":    cmp.Or(os.Getenv("AWS_DEFAULT_REGION"), profileSetting("region")),
	}
	return func(name string) string { return cmp.Or(fromProfile[name], os.Getenv(name)) }
}

// warnOfIgnoredEndpoint reports an endpoint variable that points somewhere else. Only --endpoint
// selects the target, because during a migration those variables often name the old broker.
func warnOfIgnoredEndpoint(out *console, endpoint string) {
	for _, name := range []string{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_SQS", "AWS_ENDPOINT_URL_SNS"} {
		if value := os.Getenv(name); value != "" && strings.TrimSuffix(value, "/") != strings.TrimSuffix(endpoint, "/") {
			remark(out, fmt.Sprintf("ignoring %s: only --endpoint selects the target broker", name))
		}
	}
}
