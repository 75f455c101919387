package trouble

import "fmt"

// examinePublicURL asks for an address that outlives any one member.
func (r *Report) examinePublicURL() {
	if r.facts.Members < 2 || r.facts.PublicURL != "" {
		return
	}
	r.seen(noPublicURL, Subject{Type: ClusterSubject, Name: r.facts.ClusterID}, "", func(sh shell) (string, string) {
		return fmt.Sprintf("The cluster has %d members and no public-url, so the links in SNS messages may point to a single node "+
			"and break when that node fails or is replaced. Set public-url to the load balancer's URL: holdfast settings set public-url URL",
			r.facts.Members), sh.holdfast("settings", "get", "public-url")
	})
}
