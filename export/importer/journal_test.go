package importer

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestJournalGoesOnAfterTornNotes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "progress")
	for run := range 3 {
		j, err := openJournal(path, 7)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := openJournal(path, 7); err == nil {
			t.Error("two imports have the journal")
		}
		if got := j.get("q").Done; got != run {
			t.Errorf("got %d done, want %d", got, run)
		}
		j.update("q", func(n *note) { n.Done++ })
		j.file.WriteString(`{"name":"q","do`)
		j.close()
	}
	if _, err := openJournal(path, 8); !errors.Is(err, ErrJournal) {
		t.Errorf("for other messages: got %v, want ErrJournal", err)
	}
}

func TestJournalLeavesOtherFilesAlone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notes")
	for _, text := range []string{"no line end", `{"name":"mine"}` + "\nmore"} {
		os.WriteFile(path, []byte(text), 0o600)
		_, err := openJournal(path, 7)
		if left, _ := os.ReadFile(path); !errors.Is(err, ErrJournal) || string(left) != text {
			t.Errorf("got %v and %q, want ErrJournal and %q", err, left, text)
		}
	}
}
