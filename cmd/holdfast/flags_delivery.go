package main

import (
	"strconv"
	"strings"
	"time"

	"holdfast.internal/raftfsm"
)

// deliveryFlags seed the settings by which topics call endpoints (docs/endpoints.md).
type deliveryFlags struct {
	SNSHTTPPolicy  string        `name:"sns-http-policy" enum:"aws,guide" default:"aws" placeholder:"aws|guide" help:"Retries without a DeliveryPolicy (${default}); aws: 3 in a minute; guide: 50 in 40 minutes."`
	SNSHTTPTimeout time.Duration `name:"sns-http-timeout" default:"15s" placeholder:"D" help:"How long one attempt at a delivery may take (${default})."`
	SNSDenyPrivate bool          `name:"sns-deny-private" help:"Call no endpoints in private networks."`
	SNSAllow       []string      `name:"sns-allow" placeholder:"CIDR" help:"Networks whose endpoints are called although they are loopback, private or within a denied one."`
	SNSDeny        []string      `name:"sns-deny" placeholder:"CIDR" help:"Networks whose endpoints are not called."`
	SNSCA          string        `name:"sns-ca" type:"path" placeholder:"FILE" help:"Authorities that deliveries trust beside those of the system."`
	SNSProxy       string        `name:"sns-proxy" placeholder:"URL" help:"Proxy through which HTTP and HTTPS endpoints are called."`
	Lambda         []string      `placeholder:"NAME=URL" help:"Where the events of a subscribed function are posted."`
	SMTP           string        `name:"smtp" placeholder:"URL" help:"Relay for mail: smtp[s]://[USER:PASSWORD@]HOST[:PORT][?from=ADDRESS]."`

	LambdaTimeout     []functionTimeout `default:"30s" placeholder:"[NAME=]D" help:"How long a call of a function may take: a default, and exceptions by name (${default})."`
	LambdaConcurrency []string          `default:"32" placeholder:"[NAME=]N" help:"Concurrent calls of a function: a default, and exceptions by name (${default})."`
}

func (f *deliveryFlags) deliverySettings() ([]raftfsm.NamedSetting, error) {
	authorities, err := settingValue(caSetting, f.SNSCA)
	if err != nil {
		return nil, err
	}
	return []raftfsm.NamedSetting{
		{Name: "sns-http-policy", Value: f.SNSHTTPPolicy},
		{Name: "sns-http-timeout", Value: f.SNSHTTPTimeout.String()},
		{Name: "sns-deny-private", Value: strconv.FormatBool(f.SNSDenyPrivate)},
		{Name: "sns-allow", Value: strings.Join(f.SNSAllow, ",")},
		{Name: "sns-deny", Value: strings.Join(f.SNSDeny, ",")},
		{Name: caSetting, Value: authorities},
		{Name: "sns-proxy", Value: f.SNSProxy},
		{Name: "lambda", Value: strings.Join(f.Lambda, ",")},
		{Name: "lambda-timeout", Value: joinFunctionTimeouts(f.LambdaTimeout)},
		{Name: "lambda-concurrency", Value: strings.Join(f.LambdaConcurrency, ",")},
		{Name: "smtp", Value: f.SMTP},
	}, nil
}
