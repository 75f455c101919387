package services_test

import (
	"strings"
	"testing"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const formType = "application/x-www-form-urlencoded"

func TestUnsupportedServicesAreNamedInTheirOwnProtocol(t *testing.T) {
	m := startLambda(t)
	const (
		inJSON  = `^400 UnknownOperationException {"__type":".*#UnknownOperationException","message":"`
		details = `<Code>InvalidAction</Code><Message>`
		inQuery = `^400  <ErrorResponse><Error><Type>Sender</Type>` + details
		inS3    = `^400  <Error>` + details
		named   = `Holdfast does not support the AWS service \W*(?:quot;)?`
	)
	form := []string{"Content-Type", formType}
	for range 2 { // first with access enforcement, then without
		for _, c := range []struct {
			service, method, path, body, want string
			header                            []string
		}{
			{"kms", "POST", "/", "{}", inJSON, []string{"X-Amz-Target", "TrentService.CreateKey"}},
			{"apigateway", "GET", "/restapis", "", inJSON, nil},
			{"kafka", "GET", "/tags/x", "", inJSON, nil},
			{"elasticfilesystem", "GET", "/2015-02-01/file-systems", "", inJSON, nil},
			{"gamelift", "POST", "/service/GameLift/operation/ListFleets", "\xa0", `^400  [^{<].*#UnknownOperationException.*`, []string{"Smithy-Protocol", "rpc-v2-cbor"}},
			{"cloudformation", "POST", "/", "Action=DescribeStacks&Version=2010-05-15", inQuery, form},
			{"elasticache", "POST", "/", "Action=CreateUser&UserName=cache&Version=2015-02-02", inQuery, form},
			{"route53", "GET", "/2013-04-01/hostedzone", "", inQuery, nil},
			{"ec2", "POST", "/", "Action=DescribeVpcs&Version=2016-11-15", `^400  <Response><Errors><Error>` + details, form},
			{"s3", "GET", "/", "", inS3, nil},
			{"s3", "PUT", "/bucket/key", "x", inS3, []string{"Content-Encoding", "aws-chunked"}},
			{"s3", "PUT", "/bucket/key", strings.Repeat("x", 1<<20), inS3, nil},
		} {
			m.send(rootKey, c.service, c.method, c.path, c.body, c.want+named+c.service, c.header...)
		}
		m.send(sigv4.Credentials{}, "", "POST", "/", "{}", `^400 InvalidAction;Sender .*#UnknownOperationException.*`+named+"Cognito", "X-Amz-Target", "Cognito.InitiateAuth")
		m.send(sigv4.Credentials{}, "", "GET", "/bucket/key?X-Amz-Credential=k/20260101/us-east-1/s3/aws4_request", "", inS3+named+"s3")
		m.send(rootKey, "sts", "POST", "/", "Action=GetSessionToken&Version=2011-06-15", `(?s)^400 .*`+details+`Holdfast does not support the STS action GetSessionToken\.`, form...)
		m.send(rootKey, "iam", "POST", "/", "Action=CreateInstanceProfile&Version=2010-05-08", `(?s)^400 .*`+details+`Holdfast does not support the IAM action CreateInstanceProfile\.`, form...)
		m.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	}
}

func TestSupportedRequestsMayBeSignedForAnyServiceWithoutEnforcement(t *testing.T) {
	m := startLambda(t)
	m.send(rootKey, "s3", "POST", "/", "Action=ListQueues", `(?s)^403 .*SignatureDoesNotMatch`, "Content-Type", formType)
	m.apply(raftfsm.SetSetting{Name: "access", Value: "open"})
	for _, service := range []string{"s3", "localhost"} {
		m.send(rootKey, service, "POST", "/", "Action=ListQueues&Version=2012-11-05", `^200 `, "Content-Type", formType)
		m.send(rootKey, service, "POST", "/", "{}", `^200 `, "X-Amz-Target", "AmazonSQS.ListQueues")
		m.send(rootKey, service, "POST", "/", "{}", `#UnknownOperationException"}$`, "X-Amz-Target", "AmazonSQS.Bogus")
	}
	m.send(rootKey, "localhost", "POST", "/", "Action=Bogus", `Bogus is not valid for this endpoint`, "Content-Type", formType)
}
