package logsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/logs"
)

const maxLogType = 255

func putDeliverySource(c *call) error {
	c.in.Require("resourceArn", "logType")
	source := logs.Resource{Key: c.key, Tags: c.tags, SourceARN: c.in.Text("resourceArn", 1, maxARN), LogType: c.in.Text("logType", 1, maxLogType)}
	if err := c.in.Err(); err != nil {
		return err
	}
	stored, err := awsapi.Do[logs.Resource](c.Request, logs.Put{Resource: source})
	return c.respondWithSource(&stored, err)
}

func getDeliverySource(c *call) error { return c.respondWithSource(c.find()) }

func (c *call) respondWithSource(s *logs.Resource, err error) error {
	if err == nil {
		awsshape.Write(c.Request).Structure("deliverySource", func() { writeSource(c.Request, s) })
	}
	return err
}

func describeDeliverySources(r *awsapi.Request) error {
	return listing{member: "deliverySources", of: logs.Source, write: writeSource}.writePage(r, awsshape.Read(r.In, errInvalid))
}

func writeSource(r *awsapi.Request, s *logs.Resource) {
	out := awsshape.Write(r)
	resource, _ := arns.Parse(s.SourceARN)
	out.Text("name", s.Name)
	out.Text("arn", s.ARN(r.Settings.ARNs()))
	out.Texts("resourceArns", []string{s.SourceARN})
	out.Text("service", resource.Service)
	out.Text("logType", s.LogType)
	writeTags(r, s.Tags)
}
