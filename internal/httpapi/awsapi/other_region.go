package awsapi

import (
	"fmt"
	"strings"
)

// IsOwnRegion reports whether region is the cluster's. It records any other region for ExplainRegion.
func (r *Request) IsOwnRegion(region string) bool {
	r.noteOtherRegion(region)
	return region == r.Settings.Region
}

// noteOtherRegion remembers a region for ExplainRegion, if it is valid and not the cluster's.
func (r *Request) noteOtherRegion(region string) {
	if region != r.Settings.Region && region != "" && IsLabel(region) {
		r.otherRegion = region
	}
}

// ExplainRegion appends the cause to an error message if the request names another region, because
// AWS's messages blame the ARN or its owner. A request that is signed for the cluster's region
// would fail at AWS too, and gets AWS's message unchanged.
func (r *Request) ExplainRegion(message string) string {
	if r.otherRegion == "" || r.signedRegion() == r.Settings.Region {
		return message
	}
	return fmt.Sprintf("%[1]s (The request uses region %[2]s, but this cluster's region is %[3]s. "+
		"Use %[3]s in the client and in ARNs, or create the cluster with --region %[2]s.)", strings.TrimSpace(message), r.otherRegion, r.Settings.Region)
}

func (r *Request) signedRegion() string { return string(r.credential.Scope().Region) }

// NoteSignedRegion remembers the region of the signature for ExplainRegion.
func (r *Request) NoteSignedRegion() { r.noteOtherRegion(r.signedRegion()) }

// IsLabel reports whether s is a valid partition or region name. The length is limited because ARNs are stored as
// given.
func IsLabel(s string) bool {
	return s != "" && len(s) <= 32 && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}
