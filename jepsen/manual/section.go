package manual

import (
	"path/filepath"
	"slices"
	"testing"
)

// Section runs the blocks under a level-two heading in a parallel subtest, as for a reader
// who starts there: with a new directory, new addresses and no variables.
func (p *Page) Section(t *testing.T, heading string, test func(*testing.T, *Page)) {
	t.Helper()
	blocks := slices.DeleteFunc(slices.Clone(p.blocks), func(b block) bool { return b.section != heading })
	p.blocks = slices.DeleteFunc(p.blocks, func(b block) bool { return b.section == heading })
	t.Run(heading, func(t *testing.T) {
		t.Parallel()
		section := Open(t, p.file, filepath.Join(p.scratch, "holdfast"))
		section.blocks = blocks
		test(t, section)
	})
}
