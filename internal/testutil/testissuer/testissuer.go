// Package testissuer signs tokens like those of Kubernetes service accounts, and serves their keys on loopback. It uses
// no JOSE library, so that the verifier is tested against another implementation.
package testissuer

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// The default claims of a token.
const (
	Subject  = "system:serviceaccount:shop:orders"
	Audience = "sts.amazonaws.com"
)

// Members are claims or header parameters. They replace the defaults, and a nil value removes one.
type Members map[string]any

// Key is a private key with its ID.
type Key struct {
	ID     string
	signer crypto.Signer
}

var sharedRSA = sync.OnceValue(func() *rsa.PrivateKey { return must(rsa.GenerateKey(rand.Reader, 2048)) })

// RSA returns a key for RS256. All have the same secret, because generating one is slow.
func RSA(id string) Key { return Key{id, sharedRSA()} }

// ECDSA generates a key for ES256.
func ECDSA(id string) Key { return Key{id, must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))} }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var encode = base64.RawURLEncoding.EncodeToString

// JWK returns the public key.
func (k Key) JWK() string {
	if key, ok := k.signer.(*rsa.PrivateKey); ok {
		return fmt.Sprintf(`{"use":"sig","kty":"RSA","kid":%q,"alg":"RS256","n":%q,"e":"AQAB"}`, k.ID, encode(key.N.Bytes()))
	}
	point := must(k.signer.(*ecdsa.PrivateKey).PublicKey.Bytes())
	return fmt.Sprintf(`{"kty":"EC","kid":%q,"crv":"P-256","x":%q,"y":%q}`, k.ID, encode(point[1:33]), encode(point[33:]))
}

// KeySet returns a JSON Web Key Set.
func KeySet(jwks ...string) string { return `{"keys":[` + strings.Join(jwks, ",") + `]}` }

// Token returns a token that is valid for ten minutes from now. With the alg HS256, the public key is the secret.
func (k Key) Token(issuer string, now time.Time, header, claims Members) string {
	algorithm := "ES256"
	if _, ok := k.signer.(*rsa.PrivateKey); ok {
		algorithm = "RS256"
	}
	input := part(Members{"alg": algorithm, "kid": k.ID}, header) + "." + part(Members{
		"iss": issuer, "sub": Subject, "aud": []string{Audience}, "iat": now.Unix(), "nbf": now.Unix(), "exp": now.Unix() + 600,
		"kubernetes.io": Members{"namespace": "shop", "pod": Members{"name": "orders-0"}, "serviceaccount": Members{"name": "orders"}},
	}, claims)
	return input + "." + encode(k.sign(header["alg"], input))
}

func part(defaults, changes Members) string {
	maps.Copy(defaults, changes)
	maps.DeleteFunc(defaults, func(_ string, value any) bool { return value == nil })
	return encode(must(json.Marshal(defaults)))
}

func (k Key) sign(algorithm any, input string) []byte {
	switch algorithm {
	case "none":
		return nil
	case "HS256":
		mac := hmac.New(sha256.New, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must(x509.MarshalPKIXPublicKey(k.signer.Public()))}))
		mac.Write([]byte(input))
		return mac.Sum(nil)
	}
	digest := sha256.Sum256([]byte(input))
	key, ok := k.signer.(*ecdsa.PrivateKey)
	if !ok {
		return must(k.signer.Sign(rand.Reader, digest[:], crypto.SHA256))
	}
	r, s, err := ecdsa.Sign(rand.Reader, key, digest[:])
	return append(must(r, err).FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)
}

// Server is an issuer on loopback.
type Server struct {
	URL     string       // has a port, a path and a trailing slash
	CA      string       // PEM
	Fetches atomic.Int64 // of the key set
}

// Serve publishes a key until the test ends.
func Serve(t *testing.T, key Key) *Server {
	s, mux := &Server{}, http.NewServeMux()
	mux.HandleFunc("GET /id/Cluster/.well-known/openid-configuration", func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `{"issuer":"https://%s/id/Cluster/","jwks_uri":"https://%[1]s/openid/v1/jwks"}`, r.Host)
	})
	mux.HandleFunc("GET /openid/v1/jwks", func(w http.ResponseWriter, _ *http.Request) {
		s.Fetches.Add(1)
		_, _ = fmt.Fprint(w, KeySet(key.JWK()))
	})
	server := httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	s.URL, s.CA = server.URL+"/id/Cluster/", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	return s
}
