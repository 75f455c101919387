package oidc

import (
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testissuer"
)

func TestUnusableKeySetsAreRejected(t *testing.T) {
	good, set := testissuer.ECDSA("e").JWK(), testissuer.KeySet
	with := func(member string) string { return "{" + member + "," + good[1:] }
	modulus := func(bytes int) string {
		return `{"kty":"RSA","e":"AQAB","n":"` + strings.Repeat("____", bytes/3) + `"}`
	}
	for text, want := range map[string]string{
		set(good, with(`"d":"secret"`)):                    "key 2: it is private or symmetric",
		set(good, `{"kty":"oct","k":"secret"}`):            "key 2: it is private or symmetric",
		set(with(`"use":"enc"`)):                           "not for RSA or ECDSA signatures",
		set(with(`"alg":"HS256"`)):                         "not for RSA or ECDSA signatures",
		set(modulus(255)):                                  "2048 to 4096 bits",
		set(modulus(513)):                                  "2048 to 4096 bits",
		set(slices.Repeat([]string{good}, 101)...):         "more than 100 keys",
		set(slices.Repeat([]string{modulus(510)}, 100)...): "larger than 64 KiB",
		set():                                 "empty",
		good:                                  "expected a JSON Web Key Set",
		"-----BEGIN PRIVATE KEY-----\nsecret": "expected a JSON Web Key Set",
	} {
		if _, err := ParseKeys([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%.60s: got %v, want %s", text, err, want)
		}
	}
	if keys := keysOf(t, `{"kty":"future"}`, with(`"use":"enc"`), good); len(keys) != 1 {
		t.Errorf("got %d keys, want only the usable one", len(keys))
	}
}
