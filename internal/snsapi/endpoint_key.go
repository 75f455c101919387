package snsapi

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"holdfast.internal/internal/arns"
	"holdfast.internal/internal/awsapi"
	"holdfast.internal/sns"
)

// withEndpointKey sets the condition key sns:Endpoint for a rule. The key has the endpoint as it was sent
// and its normal forms, so that a condition on either matches.
func withEndpointKey(rule awsapi.Rule) awsapi.Rule {
	return func(r *request, action string) error {
		protocol, _ := r.In.Text("Protocol")
		if endpoint, _ := r.In.Text("Endpoint"); endpoint != "" {
			r.NoteList("sns:endpoint", spellings(sns.ParseProtocol(protocol), endpoint, r.Settings.ARNs(), r.Settings.Account))
		}
		return rule(r, action)
	}
}

// spellings returns an endpoint, and those of its normal forms that differ. Functions belong to functionAccount.
func spellings(protocol sns.Protocol, endpoint string, scope arns.Scope, functionAccount string) []string {
	all := []string{endpoint}
	switch protocol {
	case sns.SQS:
		all = append(all, scope.Partition.Normalize(endpoint))
	case sns.Lambda: // only the name selects the function
		if name, ok := sns.FunctionName(endpoint); ok {
			prefix := "arn:" + scope.Partition.String() + ":lambda:" + scope.Region + ":" + functionAccount + ":function:"
			unqualified, _, _ := strings.Cut(name, ":")
			all = append(all, prefix+name, prefix+unqualified)
		}
	case sns.HTTP, sns.HTTPS:
		if u, err := url.Parse(endpoint); err == nil {
			all = append(all, normalizeURL(u))
		}
	case sns.Email, sns.EmailJSON:
		all = append(all, strings.ToLower(endpoint))
	case sns.SMS:
		if number, ok := sns.PhoneNumber(endpoint); ok {
			all = append(all, number)
		}
	}
	return slices.Compact(all)
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// normalizeURL follows RFC 3986, section 6.2, and also drops the credentials and the fragment.
func normalizeURL(u *url.URL) string {
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if address, err := netip.ParseAddr(host); err == nil {
		if host = address.Unmap().String(); address.Unmap().Is6() {
			host = "[" + host + "]"
		}
	}
	if port := strings.TrimLeft(u.Port(), "0"); port != "" && port != defaultPorts[u.Scheme] {
		host += ":" + port
	}
	cleaned := path.Clean(cmp.Or(u.Path, "/"))
	if cleaned != "/" && strings.HasSuffix(u.Path, "/") {
		cleaned += "/"
	}
	return (&url.URL{Scheme: u.Scheme, Host: host, Path: cleaned, RawQuery: u.RawQuery}).String()
}
