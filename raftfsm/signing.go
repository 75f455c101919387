package raftfsm

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1" //nolint:gosec // SignatureVersion 1 is defined with SHA-1
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"math/big"
	"net" //nolint:depguard // only to parse an IP address for a certificate
	"slices"
	"time"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// SigningKey signs SNS messages. Every node has every key, so that all nodes render a message identically.
type SigningKey struct {
	From        sqs.Time // the key signs messages published from this time on
	Private     []byte   // RSA private key in PKCS #1 form
	Certificate []byte   // X.509 certificate in DER form

	signer *rsa.PrivateKey // parsed from Private; nil until a Machine publishes the settings
	name   string          // cached CertificateName, which every envelope needs; set with signer
}

const (
	maxSigningKeys = 16
	signingKeyBits = 2048 // SNS developer guide, "Verifying the signatures of Amazon SNS messages"
	// signingKeyLife is how long a certificate is valid. Consumers may verify a message long after it was signed.
	signingKeyLife = 10 * 365 * 24 * time.Hour
)

// AddSigningKey adds a key that signs the SNS messages published after its log entry. Key.From is ignored.
type AddSigningKey struct {
	Key   SigningKey
	First bool // add the key only if the cluster has none yet
}

// NewSigningKey generates a key with a certificate for the given hosts. It takes a fraction of a second.
func NewSigningKey(at sqs.Time, hosts []string) (SigningKey, error) {
	private, err := rsa.GenerateKey(rand.Reader, signingKeyBits)
	if err != nil {
		return SigningKey{}, fmt.Errorf("generate signing key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return SigningKey{}, fmt.Errorf("generate signing key: %w", err)
	}
	from := time.UnixMilli(int64(at)).UTC()
	template := &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: hosts[0], Organization: []string{"Holdfast"}},
		NotBefore:    from.Add(-24 * time.Hour),
		NotAfter:     from.Add(signingKeyLife),
		KeyUsage:     x509.KeyUsageDigitalSignature,
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		return SigningKey{}, fmt.Errorf("create certificate: %w", err)
	}
	return SigningKey{Private: x509.MarshalPKCS1PrivateKey(private), Certificate: certificate}, nil
}

// CertificateName returns the file name in the URL of the key's certificate. Each certificate has a different name,
// because consumers cache certificates indefinitely.
func (k *SigningKey) CertificateName() string {
	if k.name != "" {
		return k.name
	}
	sum := sha256.Sum256(k.Certificate)
	return "SimpleNotificationService-" + hex.EncodeToString(sum[:16]) + ".pem"
}

// CertificatePEM returns the key's certificate in PEM format, as it is served to consumers.
func (k *SigningKey) CertificatePEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: k.Certificate})
}

// CertificatePEM returns the named certificate, which may belong to the current key or to an earlier one.
func (s *Settings) CertificatePEM(name string) ([]byte, bool) {
	for i := range s.SigningKeys {
		if k := &s.SigningKeys[i]; k.CertificateName() == name {
			return k.CertificatePEM(), true
		}
	}
	return nil, false
}

// signingKeyAt returns the key that was in use at t, the oldest key if t precedes them all, or nil if there are no
// keys.
func (s *Settings) signingKeyAt(t sqs.Time) *SigningKey {
	for i := len(s.SigningKeys) - 1; i >= 0; i-- {
		if i == 0 || s.SigningKeys[i].From <= t {
			return &s.SigningKeys[i]
		}
	}
	return nil
}

// SetSigningScheduler makes the machine compute each signature inside a call of run, which may delay it. Call it before
// the first entry is applied. Apply itself never signs.
func (m *Machine) SetSigningScheduler(run func(topicARN string, sign func())) { m.runSigning = run }

// sign signs the text of a message when the scheduler lets it.
func (m *Machine) sign(key *SigningKey, stored *sns.Stored, text []byte) (signature []byte, err error) {
	hash, sum := digestOf(text, stored.SignatureVersion)
	sign := func() { signature, err = key.sign(hash, sum) }
	if m.runSigning == nil {
		sign()
	} else {
		m.runSigning(stored.Message.TopicARN, sign) //nolint:forbidigo // the field, not the function
	}
	return signature, err
}

// digestOf hashes text with SHA-256 if version, the topic's SignatureVersion, is 2, and with SHA-1 otherwise.
func digestOf(text []byte, version byte) (crypto.Hash, []byte) {
	if version == 2 {
		sum := sha256.Sum256(text)
		return crypto.SHA256, sum[:]
	}
	sum := sha1.Sum(text) //nolint:gosec // SignatureVersion 1 is defined with SHA-1
	return crypto.SHA1, sum[:]
}

func (k *SigningKey) sign(hash crypto.Hash, sum []byte) ([]byte, error) {
	if k.signer == nil {
		return nil, fmt.Errorf("sign message: %w", errNoSigner)
	}
	signature, err := rsa.SignPKCS1v15(nil, k.signer, hash, sum) // PKCS #1 v1.5 signatures are deterministic
	if err != nil {
		return nil, fmt.Errorf("sign message: %w", err)
	}
	return signature, nil
}

func (m *Machine) addSigningKey(c AddSigningKey) error {
	s := *m.state.settings
	if c.First && len(s.SigningKeys) > 0 {
		return nil
	}
	key := c.Key
	key.From = m.state.now + 1 // messages already published in this millisecond keep the previous key
	if len(s.SigningKeys) == 0 {
		key.From = 0
	}
	if _, err := key.parse(); err != nil {
		return refuseSetting("sns-signing-key", "", badSigningKey)
	}
	keys := append([]SigningKey(nil), s.SigningKeys...)
	s.SigningKeys = append(keys[max(0, len(keys)-maxSigningKeys+1):], key)
	m.publish(s)
	return nil
}

// parse validates the key and its certificate, and returns the private key.
func (k *SigningKey) parse() (*rsa.PrivateKey, error) {
	private, err := x509.ParsePKCS1PrivateKey(k.Private)
	if err != nil {
		return nil, fmt.Errorf("parse signing key: %w", err)
	}
	if _, err := x509.ParseCertificate(k.Certificate); err != nil {
		return nil, fmt.Errorf("parse certificate: %w", err)
	}
	return private, nil
}

// SNSHosts holds the base URLs for the SNS messages that are published at or after From.
type SNSHosts struct {
	From    sqs.Time
	URL     string // base of unsubscribe links
	CertURL string // base of certificate URLs
}

const maxSNSHosts = 16

// noteHosts appends the current base URLs to SNSHosts if they have changed. With that history, messages published
// before a change still render as they did.
func (s *Settings) noteHosts(now sqs.Time) {
	current := SNSHosts{URL: s.PublicURL, CertURL: s.SNSCertURL}
	if current.URL == "" {
		current.URL = s.SNSURL
	}
	if current.CertURL == "" {
		current.CertURL = current.URL
	}
	last := len(s.SNSHosts) - 1
	if last >= 0 && s.SNSHosts[last].URL == current.URL && s.SNSHosts[last].CertURL == current.CertURL {
		return
	}
	if last >= 0 {
		current.From = now + 1
	}
	hosts := append([]SNSHosts(nil), s.SNSHosts...)
	s.SNSHosts = append(hosts[max(0, len(hosts)-maxSNSHosts+1):], current)
}

// hostsAt returns the base URLs that were in effect at t.
func (s *Settings) hostsAt(t sqs.Time) SNSHosts {
	for i, hosts := range slices.Backward(s.SNSHosts) {
		if i == 0 || hosts.From <= t {
			return hosts
		}
	}
	return SNSHosts{}
}

func signingKeyFields(f *fields.Walk, k SigningKey) SigningKey {
	k.From = fields.Time(f, k.From)
	k.Private = append([]byte(nil), f.Bytes(k.Private)...)
	k.Certificate = append([]byte(nil), f.Bytes(k.Certificate)...)
	return k
}

func snsHostsFields(f *fields.Walk, h SNSHosts) SNSHosts {
	h.From = fields.Time(f, h.From)
	h.URL = f.Text(h.URL)
	h.CertURL = f.Text(h.CertURL)
	return h
}

func addSigningKeyFields(f *fields.Walk, c AddSigningKey) AddSigningKey {
	c.Key = signingKeyFields(f, c.Key)
	c.First = f.Bool(c.First)
	return c
}

// envelopeOf returns the envelope fields of a publish for one subscription, except for the signature.
func (m *Machine) envelopeOf(s *Settings, stored *sns.Stored, id sns.SubscriptionID, p sns.Protocol) sns.Envelope {
	at := stored.At
	hosts := s.servedAt(s.hostsAt(at), m.apiURL)
	e := sns.Envelope{Protocol: p, SubscriptionID: id, URL: hosts.URL}
	if key := s.signingKeyAt(at); key != nil {
		e.SigningCertURL = hosts.CertURL + "/" + key.CertificateName()
	}
	return e
}

// SetAPIURL sets the URL at which this node serves the API. The SNS messages that this node renders link to that URL
// instead of to the bootstrap node, which may be gone. Call SetAPIURL before the first entry is applied. It does not
// affect the replicated state.
func (m *Machine) SetAPIURL(url string) { m.apiURL = url }

// servedAt replaces the bootstrap node's address in hosts with url, but keeps an address that an operator has
// configured. The sns-url setting counts as the bootstrap node's address only while it equals the first entry of
// SNSHosts, which Form created.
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
