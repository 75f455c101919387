package awsapi

import (
	"slices"
	"sync"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sigv4"
)

// headerCredential is what a request says in its head that it was signed with.
func headerCredential(h *fasthttp.RequestHeader) sigv4.Credential {
	return sigv4.HeaderCredential(h.PeekCanonical(headerAuthorization))
}

// version2Key is the key of a signature of version 2; nil if there is none.
func (r *Request) version2Key() []byte {
	if !r.IsQuery() {
		return nil
	}
	key, _ := r.In.Bytes("AWSAccessKeyId")
	return key
}

// signingRegion is the region that a request has to be signed for. Clients may sign
// those of a global service for the global endpoint, of the default partition or of the region's.
func (r *Request) signingRegion() string {
	if r.Service.Global {
		signed := r.signedRegion()
		if signed == arns.Default.GlobalRegion() || signed == arns.PartitionOfRegion(r.Settings.Region).GlobalRegion() {
			return signed
		}
	}
	return r.Settings.Region
}

// Bounds of what otherRegions keeps, since clients may make regions up.
const (
	maxOtherRegions = 64
	maxRegionLength = 64
)

// otherRegions are those that clients have signed for and that are not the cluster's.
type otherRegions struct {
	mu   sync.Mutex
	seen []string
}

// isNew notes a region, and reports whether that is for the first time.
func (o *otherRegions) isNew(region []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.seen) == maxOtherRegions || slices.Contains(o.seen, string(region)) {
		return false
	}
	o.seen = append(o.seen, string(region))
	return true
}

// noticeRegion tells, once a region, of clients that may expect queues of their own there.
func (r *Request) noticeRegion() {
	region := r.credential.Scope().Region
	region = region[:min(len(region), maxRegionLength)]
	if len(region) > 0 && string(region) != r.Settings.Region && r.server.regions.isNew(region) {
		r.Config.Logger.Warn("a client signs for another region; it is served this cluster's queues and topics, whose ARNs use the region set by --region",
			"client_region", string(region), "region", r.Settings.Region)
	}
}
