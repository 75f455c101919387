package sigv4

import "bytes"

// Credential is the credential string of a signed request: KEY/DAY/REGION/SERVICE/aws4_request. Its exported methods
// accept malformed input.
type Credential []byte

// HeaderCredential returns the credential in an Authorization header, or nil. The rest of the header may be malformed.
func HeaderCredential(authorization []byte) Credential {
	if !bytes.HasPrefix(authorization, []byte(algorithm)) {
		return nil
	}
	_, credential, _ := bytes.Cut(authorization, []byte("Credential="))
	credential, _, _ = bytes.Cut(credential, []byte(","))
	return credential
}

// KeyID returns the access key ID.
func (c Credential) KeyID() []byte {
	id, _, _ := bytes.Cut(c, []byte("/"))
	return id
}

// Scope is the credential scope: the day, region and service for which a signature is valid.
type Scope struct{ Day, Region, Service, Terminator []byte }

// Scope returns the credential scope, or the zero value if parts are missing. It parses from the end, because a made-up
// key ID may contain slashes.
func (c Credential) Scope() Scope {
	var parts [4][]byte
	for i := range parts {
		slash := bytes.LastIndexByte(c, '/')
		if slash < 0 {
			return Scope{}
		}
		c, parts[i] = c[:slash], c[slash+1:]
	}
	return Scope{Day: parts[3], Region: parts[2], Service: parts[1], Terminator: parts[0]}
}

// scopeText returns everything after the key ID. The credential must be well-formed.
func (c Credential) scopeText() []byte { return c[bytes.IndexByte(c, '/')+1:] }
