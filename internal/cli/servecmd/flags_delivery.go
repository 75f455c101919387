package servecmd

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/raftfsm"
)

// deliveryFlags supply the initial settings for deliveries from topics to endpoints (docs/endpoints.md).
type deliveryFlags struct {
	SNSHTTPPolicy  string        `name:"sns-http-policy" enum:"aws,guide" default:"aws" placeholder:"aws|guide" help:"Retry schedule for HTTP subscriptions without a DeliveryPolicy: aws is 3 retries in a minute; guide is 50 in about 40 minutes (default: ${default})."`
	SNSHTTPTimeout time.Duration `name:"sns-http-timeout" default:"15s" placeholder:"DURATION" help:"Timeout of one delivery attempt (default: ${default})."`
	SNSDenyPrivate bool          `name:"sns-deny-private" help:"Block deliveries to private network addresses."`
	SNSAllow       []string      `name:"sns-allow" placeholder:"CIDR" help:"Allow deliveries to these networks even if they are loopback, private or inside a denied network."`
	SNSDeny        []string      `name:"sns-deny" placeholder:"CIDR" help:"Block deliveries to these networks."`
	SNSCA          string        `name:"sns-ca" type:"path" placeholder:"FILE" help:"CA certificates to trust for deliveries, in addition to the system's."`
	SNSProxy       string        `name:"sns-proxy" placeholder:"URL" help:"Proxy for deliveries to HTTP and HTTPS subscriptions."`
	Lambda         []string      `placeholder:"NAME=URL" help:"Invocation URL of each Lambda function that topics, event source mappings, rules and schedules can call. NAME may also be ACCOUNT/NAME, or the pattern * or ACCOUNT/*."`
	SMTP           string        `name:"smtp" placeholder:"URL" help:"SMTP relay for email subscriptions: smtp[s]://[USER:PASSWORD@]HOST[:PORT][?from=ADDRESS]."`

	LambdaTimeout     []cmdutil.FunctionTimeout `default:"30s" placeholder:"[NAME=]DURATION" help:"Timeout of a Lambda invocation, with optional overrides by function name (default: ${default})."`
	LambdaConcurrency []string                  `default:"32" placeholder:"[NAME=]N" help:"Maximum concurrent invocations per Lambda function, with optional overrides by name (default: ${default})."`
}

func (f *deliveryFlags) deliverySettings() ([]raftfsm.NamedSetting, error) {
	cas, err := SettingValue(caSetting, f.SNSCA)
	if err != nil {
		return nil, err
	}
	return []raftfsm.NamedSetting{
		{Name: "sns-http-policy", Value: f.SNSHTTPPolicy},
		{Name: "sns-http-timeout", Value: f.SNSHTTPTimeout.String()},
		{Name: "sns-deny-private", Value: strconv.FormatBool(f.SNSDenyPrivate)},
		{Name: "sns-allow", Value: strings.Join(f.SNSAllow, ",")},
		{Name: "sns-deny", Value: strings.Join(f.SNSDeny, ",")},
		{Name: caSetting, Value: cas},
		{Name: "sns-proxy", Value: f.SNSProxy},
		{Name: "lambda", Value: strings.Join(f.Lambda, ",")},
		{Name: "lambda-timeout", Value: cmdutil.JoinFunctionTimeouts(f.LambdaTimeout)},
		{Name: "lambda-concurrency", Value: strings.Join(f.LambdaConcurrency, ",")},
		{Name: "smtp", Value: f.SMTP},
	}, nil
}

// caSetting is given as a file name but stores the file's contents, because other nodes do not have the file.
const caSetting = "sns-ca"

// SettingValue converts an operator's input to the value to store. For sns-ca, it returns the named file's contents.
func SettingValue(name, typed string) (string, error) {
	if name != caSetting || typed == "" {
		return typed, nil
	}
	content, err := os.ReadFile(typed)
	if err != nil {
		return "", fmt.Errorf("setting %s: %w", name, err)
	}
	if len(content) == 0 || len(content) > raftfsm.MaxSettingSize {
		return "", fmt.Errorf("setting %s: %s: expected PEM certificates of at most %s", name, typed, cmdutil.ByteSize(raftfsm.MaxSettingSize))
	}
	return string(content), nil
}

// setCommand returns the `holdfast settings set` command that applies a flag's value to an existing cluster.
func (f *serveFlags) setCommand(admin string, given raftfsm.NamedSetting) string {
	if given.Name == caSetting {
		given.Value = f.SNSCA
	}
	return fmt.Sprintf("holdfast settings set %s %s --admin %s", given.Name, cmdutil.ShellQuote(given.Value), admin)
}
