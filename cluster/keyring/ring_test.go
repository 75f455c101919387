package keyring

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/iam"
)

const (
	oldKey  = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
	oldName = "66687aadf862bd77" // head -c 32 /dev/zero | sha256sum
	newKey  = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="
	newName = "72cd6e8422c407fb"
	account = "111111111111"
)

func ringOf(t *testing.T, lines ...string) *Ring {
	t.Helper()
	r, err := Parse(strings.Join(lines, "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestParse(t *testing.T) {
	got := ringOf(t, "\uFEFF"+newKey+" ", "", "# until May", "\t"+oldKey, "").Fingerprints()
	if want := []string{newName, oldName}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for text, want := range map[string]string{
		" \n":                "the file contains no key",
		oldKey + "\nhunter2": "line 2: a master key must be 32 bytes, encoded in base64",
		oldKey[:32]:          "line 1: a master key must be 32 bytes, encoded in base64", // 24 bytes: valid for AES-192, but too short here
	} {
		if _, err := Parse(text); err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestParseAcceptsByteOrderMarksAndUTF16(t *testing.T) {
	little := func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" }
	big := func(s string) string { return "\xfe\xff\x00" + strings.Join(strings.Split(s, ""), "\x00") }
	for name, text := range map[string]string{
		"UTF-16LE":                little(newKey + "\r\n" + oldKey + "\r\n"),
		"UTF-16BE":                big(newKey + "\r\n" + oldKey),
		"a line before UTF-8 BOM": newKey + "\n\uFEFF" + oldKey,
		"a line before UTF-16":    newKey + "\n" + little(oldKey+"\r\n"),
		"a line after UTF-16":     little(newKey+"\r\n") + oldKey,
	} {
		if r, err := Parse(text); err != nil || !slices.Equal(r.Fingerprints(), []string{newName, oldName}) {
			t.Errorf("%s: got %q, %v", name, r.Fingerprints(), err)
		}
	}
}

func applied(t *testing.T, s *iam.State, changes ...iam.Change) *iam.State {
	t.Helper()
	next, _, refusal := s.Apply(iam.Moment{DefaultAccount: account}, iam.Update{Changes: changes})
	if refusal != nil {
		t.Fatal(refusal)
	}
	return next
}

func withKey(t *testing.T, s *iam.State, r *Ring, id string) *iam.State {
	t.Helper()
	secret, err := r.Seal(s, id, "secret of "+id)
	if err != nil {
		t.Fatal(err)
	}
	return applied(t, s, iam.CreateUser{Account: account, User: id}, iam.AddKey{Account: account, User: id, ID: id, Secret: secret})
}

func wantOpens(t *testing.T, r *Ring, s *iam.State) {
	t.Helper()
	for key := range s.Keys() {
		got, err := r.Open(key)
		if err != nil || r.Check(s) != nil || got != "secret of "+key.ID || strings.Contains(key.Secret.Data, got) != (r == nil) {
			t.Errorf("%s under %q: got %q, %v from %q", key.ID, r.Fingerprints(), got, err, key.Secret.Data)
		}
	}
}

func TestRotation(t *testing.T) {
	for _, before := range []*Ring{nil, ringOf(t, oldKey)} {
		both := ringOf(t, newKey, oldKey)
		s := withKey(t, withKey(t, iam.New(), before, "first"), both, "second")
		wantOpens(t, before, s) // a node that has not yet restarted with the new key

		change, err := both.Reseal(s)
		if err != nil {
			t.Fatal(err)
		}
		s = applied(t, s, change)
		wantOpens(t, ringOf(t, newKey), s)
		if again, err := both.Reseal(s); err != nil || len(again.Secrets) != 0 {
			t.Errorf("a second time: got %v, %v; want nothing to do", again, err)
		}

		_, key := s.Key("first")
		_, opening := before.Open(key)
		_, sealing := before.Seal(s, "third", "secret")
		for _, err := range []error{before.Check(s), opening, sealing} {
			if missing, ok := errors.AsType[*MissingError](err); !ok || missing.Needed != newName {
				t.Errorf("without the new key: got %v", err)
			}
		}
		if _, err := before.Reseal(s); err == nil {
			t.Error("resealed without the new key")
		}
	}
}

func TestResealThatFitsNoEntry(t *testing.T) {
	long := iam.Secret{Data: strings.Repeat("s", 1_000)}
	var changes []iam.Change
	for i := range 4_100 {
		user := fmt.Sprintf("u%04d", i)
		changes = append(changes, iam.CreateUser{Account: account, User: user},
			iam.AddKey{Account: account, User: user, ID: user + "a", Secret: long},
			iam.AddKey{Account: account, User: user, ID: user + "b", Secret: long})
	}
	if _, err := ringOf(t, newKey).Reseal(applied(t, iam.New(), changes...)); !errors.Is(err, errTooManyKeys) {
		t.Errorf("got %v, want %v", err, errTooManyKeys)
	}
}

func TestSecretIsBoundToItsID(t *testing.T) {
	r := ringOf(t, oldKey)
	_, key := withKey(t, iam.New(), r, "first").Key("first")
	if got, err := r.Open(&iam.Key{ID: "other", Secret: key.Secret}); err == nil {
		t.Errorf("got %q", got)
	}
}

func TestLostMasterKeyGoesWithTheLastSecret(t *testing.T) {
	s := withKey(t, iam.New(), ringOf(t, oldKey), "first")
	s = applied(t, s, iam.DeleteKey{Account: account, User: "first", ID: "first"})
	r := ringOf(t, newKey)
	if err := r.Check(s); err != nil {
		t.Fatal(err)
	}
	wantOpens(t, r, withKey(t, s, r, "second"))
}

func TestNewAccessKey(t *testing.T) {
	id, secret := NewAccessKey()
	nextID, nextSecret := NewAccessKey()
	if !regexp.MustCompile(`^AKIA[A-Z2-7]{16} [A-Za-z0-9+/]{40}$`).MatchString(id+" "+secret) || id == nextID || secret == nextSecret {
		t.Errorf("got %s %s, then %s %s", id, secret, nextID, nextSecret)
	}
}
