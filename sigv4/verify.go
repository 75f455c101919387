package sigv4

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
)

// maxSkew is the maximum allowed difference between the client's clock and the server's.
const maxSkew = 15 * time.Minute

const wrongSignature = "The request signature we calculated does not match the signature you provided. " +
	"Check your AWS Secret Access Key and signing method. Consult the service documentation for details."

// Expected is the region, service and time for which a signature must be valid.
type Expected struct {
	Region  string // if empty, any region is accepted
	Service string
	Now     time.Time
}

// Verify returns nil if r was signed with key. Parse must already have found a signature in r.
func (s *Signature) Verify(r *Request, key *Key, want Expected) error {
	if err := s.checkScope(want); err != nil {
		return err
	}
	if err := s.checkTime(want.Now); err != nil {
		return err
	}
	s.bodyHash = r.bodyHash()
	signer := key.signingKey(s.Credential.scopeText())
	received := s.targetOf(r)
	if s.matches(signer, r.Method, received) {
		return nil
	}
	hosts, paths := candidates(r)
	for _, query := range distinct(received.query, canonicalQuery(s.query, parameter.asSent)) {
		for _, path := range paths {
			for _, host := range hosts {
				if s.matches(signer, r.Method, target{[]byte(host), []byte(path), query}) {
					return nil
				}
			}
		}
	}
	return &Error{Kind: Mismatch, Message: wrongSignature, Hosts: hosts}
}

func (s *Signature) targetOf(r *Request) target {
	return target{r.Host, r.Path, canonicalQuery(s.query, parameter.encoded)}
}

// candidates returns the hosts and paths that the client may have signed.
func candidates(r *Request) (hosts, paths []string) {
	var prefix string
	if r.Aliases != nil {
		hosts, prefix = r.Aliases()
	}
	path := string(r.Path)
	paths = []string{path, cleanPath(path), prefix + path, cleanPath(prefix + path)}
	if path == "/" && prefix != "" {
		paths = append(paths, prefix)
	}
	return distinct(append([]string{string(r.Host)}, hosts...)...), distinct(paths...)
}

func distinct(texts ...string) (once []string) {
	for _, text := range texts {
		if !slices.Contains(once, text) {
			once = append(once, text)
		}
	}
	return once
}

func (s *Signature) matches(signer *signingKey, method []byte, t target) bool {
	want := s.compute(signer, method, t)
	return hmac.Equal(want[:], s.value)
}

// compute returns the signature in hex.
func (s *Signature) compute(signer *signingKey, method []byte, t target) (signature [2 * sha256.Size]byte) {
	buf := s.appendCanonical(s.scratch[:0], method, t)
	digest := sha256.Sum256(buf)
	buf = append(buf[:0], algorithm+"\n"...)
	buf = append(append(buf, s.stamp...), '\n')
	buf = append(append(buf, signer.scope...), '\n')
	s.scratch = hex.AppendEncode(buf, digest[:])
	hex.Encode(signature[:], signer.sign(s.scratch))
	return signature
}

// checkScope reports all errors in the credential scope at once. As in AWS, each sentence ends with a space.
func (s *Signature) checkScope(want Expected) error {
	scope, wrong := s.Credential.Scope(), ""
	if day := s.stamp[:len(dayLayout)]; !bytes.Equal(scope.Day, day) {
		wrong += fmt.Sprintf("Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP: '%s' != '%s', from '%s'. ",
			scope.Day, day, s.stamp)
	}
	if want.Region != "" && string(scope.Region) != want.Region {
		wrong += "Credential should be scoped to a valid region, not '" + string(scope.Region) + "'. "
	}
	if string(scope.Service) != want.Service {
		wrong += "Credential should be scoped to correct service: '" + want.Service + "'. "
	}
	if string(scope.Terminator) != terminator {
		wrong += "Credential should be scoped with a valid terminator: '" + terminator + "', not '" + string(scope.Terminator) + "'. "
	}
	if wrong != "" {
		return mismatch(wrong)
	}
	return nil
}

// checkTime rejects a signature that is expired or not yet valid. The error shows both the client's and the server's
// time, to help users whose clients do not correct for clock skew.
func (s *Signature) checkTime(now time.Time) error {
	life := maxSkew
	if s.expires != 0 {
		life = s.expires
	}
	switch age := now.Sub(s.time); {
	case age > life:
		return mismatch(fmt.Sprintf("Signature expired: %s is now earlier than %s (%s - %s)", s.stamp, stamp(now.Add(-life)), stamp(now), span(life)))
	case age < -maxSkew:
		return mismatch(fmt.Sprintf("Signature not yet current: %s is still later than %s (%s + %s)",
			s.stamp, stamp(now.Add(maxSkew)), stamp(now), span(maxSkew)))
	}
	return nil
}

func span(d time.Duration) string {
	if d%time.Minute == 0 {
		return fmt.Sprintf("%d min.", d/time.Minute)
	}
	return fmt.Sprintf("%d sec.", d/time.Second)
}
