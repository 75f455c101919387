package rolesession

import (
	"strings"
	"testing"
)

const account = "111111111111"

func longestToken() Token {
	return Token{
		Account: account, RoleID: strings.Repeat("R", maxRoleID), Name: strings.Repeat("n", 64), Issued: 1, Expires: 2,
		Provider: strings.Repeat("p", maxProvider),
	}
}

func TestLongestTokenKeepsItsFields(t *testing.T) {
	want := longestToken()
	issued, _ := Issue(want, "key")
	got, ok := Parse([]byte(issued.Token))
	if want.nonce = got.nonce; !ok || got != want {
		t.Errorf("got %+v, %t, want %+v", got, ok, want)
	}
	if again, _ := Issue(want, "key"); again.KeyID == issued.KeyID || !IsKeyID([]byte(again.KeyID)) {
		t.Errorf("got the key IDs %s and %s", issued, again)
	}
	want.Provider += "p"
	if _, ok := Issue(want, "key"); ok {
		t.Error("issued a token whose provider is too long")
	}
}

func TestOversizedTokenIsNotDecoded(t *testing.T) {
	text := []byte("AQ" + strings.Repeat("A", maxToken+2))
	if allocations := testing.AllocsPerRun(1, func() { Parse(text) }); allocations > 0 {
		t.Errorf("got %v allocations", allocations)
	}
}

func FuzzParse(f *testing.F) {
	for _, t := range []Token{longestToken(), {Account: account, RoleID: "AROA", Name: "ci", Issued: 5, Expires: 9}} {
		text := t.encode()
		for _, seed := range []string{text, text[:len(text)-3], text[:40], text + "AAAA", text + "\n", ""} {
			f.Add([]byte(seed))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		token, ok := Parse(text)
		if ok && (token.encode() != string(text) || !token.isValid()) || !ok && token != (Token{}) {
			t.Errorf("%q: got %+v, %t", text, token, ok)
		}
	})
}
