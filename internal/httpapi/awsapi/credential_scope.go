package awsapi

import (
	"slices"
	"sync"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sigv4"
)

// headerCredential returns the unverified SigV4 credential from the Authorization header.
func headerCredential(h *fasthttp.RequestHeader) sigv4.Credential {
	return sigv4.HeaderCredential(h.PeekCanonical(headerAuthorization))
}

// version2Key returns the access key ID of a Signature Version 2 request, or nil if there is none.
func (r *Request) version2Key() []byte {
	if !r.IsQuery() {
		return nil
	}
	key, _ := r.In.Bytes("AWSAccessKeyId")
	return key
}

// signingRegion returns the region that the request must be signed for. For a global service, clients may also sign for
// the global region of the default partition or of the cluster's partition.
func (r *Request) signingRegion() string {
	if r.Service.Global {
		signed := r.signedRegion()
		if signed == arns.Default.GlobalRegion() || signed == arns.PartitionOfRegion(r.Settings.Region).GlobalRegion() {
			return signed
		}
	}
	return r.Settings.Region
}

// Limits on the size of otherRegions, because clients can send arbitrary region names.
const (
	maxOtherRegions = 64
	maxRegionLength = 64
)

// otherRegions records the regions, other than the cluster's, that clients have signed requests for.
type otherRegions struct {
	mu   sync.Mutex
	seen []string
}

// isNew records a region, and reports whether it is new. It returns false once maxOtherRegions are recorded.
func (o *otherRegions) isNew(region []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.seen) == maxOtherRegions || slices.Contains(o.seen, string(region)) {
		return false
	}
	o.seen = append(o.seen, string(region))
	return true
}

// noticeRegion warns once per region about clients that sign for another region and may expect separate queues there.
func (r *Request) noticeRegion() {
	region := r.credential.Scope().Region
	region = region[:min(len(region), maxRegionLength)]
	if len(region) > 0 && string(region) != r.Settings.Region && r.server.regions.isNew(region) {
		r.Config.Logger.Warn("a client signs for another region; it is served this cluster's queues and topics, whose ARNs use the region set by --region",
			"client_region", string(region), "region", r.Settings.Region)
	}
}
