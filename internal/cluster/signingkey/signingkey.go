// Package signingkey generates and proposes the keys that SNS messages are signed with, and schedules their use.
package signingkey

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"
	"sync"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Node is what the package needs of a node, which need not be the leader.
type Node interface {
	Do(ctx context.Context, c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error)
	Settings() raftfsm.Settings
	Now() sqs.Time
}

// Ensure generates and proposes the first SNS signing key if c is a CreateTopic command and no key exists yet. Clusters
// without topics need no key.
func (f *First) Ensure(ctx context.Context, n Node, c raftfsm.Command) error {
	if _, ok := c.(sns.CreateTopic); !ok {
		return nil
	}
	settings := n.Settings()
	if len(settings.SigningKeys) > 0 {
		return nil
	}
	key, err := f.get(n.Now(), signingHosts(&settings))
	if err != nil {
		return err
	}
	outcome, err := n.Do(ctx, raftfsm.AddSigningKey{Key: key, First: true})
	return cmp.Or(err, outcome.Err)
}

// First caches the first signing key, which is slow to generate, so that concurrent CreateTopic requests share it.
type First struct {
	mu    sync.Mutex
	key   raftfsm.SigningKey
	hosts []string // host names in the key's certificate; nil until a key is generated
}

func (f *First) get(now sqs.Time, hosts []string) (raftfsm.SigningKey, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Equal(f.hosts, hosts) {
		key, err := raftfsm.NewSigningKey(now, hosts)
		if err != nil {
			return key, err
		}
		f.key, f.hosts = key, hosts
	}
	return f.key, nil
}

// Rotate adds a new key, which signs from then on, and returns the name of its certificate.
func Rotate(ctx context.Context, n Node) (certificate string, err error) {
	settings := n.Settings()
	key, err := raftfsm.NewSigningKey(n.Now(), signingHosts(&settings))
	if err != nil {
		return "", err
	}
	outcome, err := n.Do(ctx, raftfsm.AddSigningKey{Key: key})
	return key.CertificateName(), cmp.Or(err, outcome.Err)
}

// signingHosts returns the host names for a signing certificate: the hosts it is fetched from, and the AWS SNS host
// name, under which a cluster can also be served.
func signingHosts(settings *raftfsm.Settings) []string {
	var hosts []string
	for _, text := range []string{settings.SNSCertURL, settings.PublicURL, settings.SNSURL} {
		u, err := url.Parse(text)
		if err == nil && u.Hostname() != "" && !unspecified(u.Hostname()) {
			hosts = append(hosts, u.Hostname())
		}
	}
	return append(hosts, "sns."+settings.Region+"."+settings.Partition.Domain())
}

func unspecified(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsUnspecified()
}
