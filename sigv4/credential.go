package sigv4

import "bytes"

// Credential is what a request says it was signed with: KEY/DAY/REGION/SERVICE/aws4_request.
// Its methods take any text.
type Credential []byte

// HeaderCredential finds the credential in an Authorization header, however malformed the rest
// is; nil if there is none.
func HeaderCredential(authorization []byte) Credential {
	if !bytes.HasPrefix(authorization, []byte(algorithm)) {
		return nil
	}
	_, credential, _ := bytes.Cut(authorization, []byte("Credential="))
	credential, _, _ = bytes.Cut(credential, []byte(","))
	return credential
}

// KeyID is the id of the access key.
func (c Credential) KeyID() []byte {
	id, _, _ := bytes.Cut(c, []byte("/"))
	return id
}

// Scope is what a signature is good for.
type Scope struct{ Day, Region, Service, Terminator []byte }

// Scope is read from the end, since a made-up key may have slashes. It is zero if parts are missing.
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

// scopeText is all behind the key's id, in a well-formed credential.
func (c Credential) scopeText() []byte { return c[bytes.IndexByte(c, '/')+1:] }
