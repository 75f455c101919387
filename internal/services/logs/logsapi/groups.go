package logsapi

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/logs"
)

const maxKMSKey = 256

var (
	classes       = []string{"STANDARD", "INFREQUENT_ACCESS", "DELIVERY"}
	retentionDays = []int{1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653}
)

func createLogGroup(c *call) error {
	if c.in.Bool("deletionProtectionEnabled", false) {
		c.in.Unsupported("deletionProtectionEnabled")
	}
	return c.do(logs.Put{Resource: logs.Resource{
		Key: c.key, Tags: c.tags, Class: cmp.Or(c.in.Enum("logGroupClass", classes...), classes[0]), KMSKey: c.in.Text("kmsKeyId", 0, maxKMSKey),
	}})
}

func putRetentionPolicy(c *call) error {
	days := c.in.Int("retentionInDays", math.MinInt32, math.MaxInt32)
	if !slices.Contains(retentionDays, days) {
		c.in.Violate("retentionInDays", days, fmt.Sprint("be one of ", retentionDays))
	}
	return c.do(logs.SetRetention{Key: c.key, Days: days})
}

func deleteRetentionPolicy(c *call) error { return c.do(logs.SetRetention{Key: c.key}) }

func describeLogGroups(r *awsapi.Request) error {
	in := awsshape.Read(r.In, errInvalid)
	pattern, class := in.Text("logGroupNamePattern", 0, maxGroupName), in.Enum("logGroupClass", classes...)
	identifiers := in.Texts("logGroupIdentifiers", maxPage, 1, maxARN)
	return listing{
		member: "logGroups", of: logs.Group, prefix: in.Text("logGroupNamePrefix", 0, maxGroupName), write: writeGroup,
		selects: func(g *logs.Resource) bool {
			return strings.Contains(g.Name, pattern) && (class == "" || class == g.Class) &&
				(len(identifiers) == 0 || slices.Contains(identifiers, g.Name) || slices.Contains(identifiers, g.ARN(r.Settings.ARNs())))
		},
	}.writePage(r, in)
}

func writeGroup(r *awsapi.Request, g *logs.Resource) {
	out := awsshape.Write(r)
	out.Text("logGroupName", g.Name)
	out.Text("arn", g.PolicyARN(r.Settings.ARNs()))
	out.Text("logGroupArn", g.ARN(r.Settings.ARNs()))
	out.Text("logGroupClass", g.Class)
	out.OptionalText("kmsKeyId", g.KMSKey)
	out.Int("creationTime", int64(g.Created))
	if g.RetentionDays > 0 {
		out.Int("retentionInDays", int64(g.RetentionDays))
	}
	out.Int("metricFilterCount", 0)
	out.Int("storedBytes", 0)
	out.Bool("deletionProtectionEnabled", false)
}
