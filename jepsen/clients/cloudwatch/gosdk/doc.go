// Package gosdk tests CloudWatch with the AWS SDK for Go v2. It is a separate module so that it can pin two SDK
// releases: the current one in go.mod, and the last one that uses the AWS Query protocol in query.mod.
//
// ../../run.sh starts the broker, with a minute shortened to one second, and sets the environment.
package gosdk
