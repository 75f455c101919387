package raftfsm

// SetAPIURL tells where this node serves the API. The SNS messages that it renders link there
// instead of to the bootstrap node, which may be gone. It comes before the first entry, and
// has no effect on the state.
func (m *Machine) SetAPIURL(url string) { m.apiURL = url }

// servedAt replaces the bootstrap node's address in hosts with url. An address that an operator
// has chosen stays: sns-url is the bootstrap node's only while it equals the first entry of
// SNSHosts, which Form made.
func (s *Settings) servedAt(hosts SNSHosts, url string) SNSHosts {
	if url == "" || hosts.URL != s.SNSURL || hosts.URL == s.PublicURL {
		return hosts
	}
	if first := s.SNSHosts[0]; first.From != 0 || first.URL != s.SNSURL {
		return hosts
	}
	if hosts.CertURL == hosts.URL && hosts.CertURL != s.SNSCertURL {
		hosts.CertURL = url
	}
	hosts.URL = url
	return hosts
}
