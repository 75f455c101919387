package arns

import "strings"

type partition struct {
	name         Partition
	regionPrefix string
	domain       string
	dualStack    string // the domain of endpoints with IPv6
	globalRegion string
}

// partitions mirrors the unexported partition table of the AWS SDKs. Default comes first. The state machines read the
// domains while applying the log, so a new row needs a new state version.
var partitions = []partition{
	{Default, "", "amazonaws.com", "api.aws", "us-east-1"},
	{"aws-cn", "cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn", "cn-north-1"},
	{"aws-eusc", "eusc-", "amazonaws.eu", "api.amazonwebservices.eu", "eusc-de-east-1"},
	{"aws-iso", "us-iso-", "c2s.ic.gov", "api.aws.ic.gov", "us-iso-east-1"},
	{"aws-iso-b", "us-isob-", "sc2s.sgov.gov", "api.aws.scloud", "us-isob-east-1"},
	{"aws-iso-e", "eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk", "eu-isoe-west-1"},
	{"aws-iso-f", "us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov", "us-isof-south-1"},
	{"aws-us-gov", "us-gov-", "amazonaws.com", "api.aws", "us-gov-west-1"},
}

// PartitionOfRegion returns the partition to which a region belongs, or Default for an unknown one.
func PartitionOfRegion(region string) Partition {
	for _, row := range partitions[1:] {
		if strings.HasPrefix(region, row.regionPrefix) {
			return row.name
		}
	}
	return Default
}

func (p Partition) row() partition {
	for _, row := range partitions {
		if row.name == p {
			return row
		}
	}
	return partitions[0]
}

// Domain returns the DNS suffix of the partition's endpoints, such as amazonaws.com.
func (p Partition) Domain() string { return p.row().domain }

// GlobalRegion returns the region for which clients sign requests to the partition's global IAM endpoint.
func (p Partition) GlobalRegion() string { return p.row().globalRegion }

// IsAWSHost reports whether a lowercase host name is in a domain of AWS, in any partition.
func IsAWSHost(host string) bool {
	host = "." + strings.TrimSuffix(host, ".")
	for _, row := range partitions {
		if strings.HasSuffix(host, "."+row.domain) || strings.HasSuffix(host, "."+row.dualStack) {
			return true
		}
	}
	return strings.HasSuffix(host, ".aws") || strings.HasSuffix(host, ".amazonwebservices.com.cn")
}
