package manual_test

import "testing"

func TestInstallPage(t *testing.T) {
	p := open(t, "install.md")
	// The tests in packaging/test/install run these blocks.
	for _, words := range []string{
		"make run", "tar -xzf", "dpkg --install", "dpkg --purge", "rpm --upgrade", "rpm --erase",
		"systemctl enable", "docker run", "skopeo copy",
	} {
		p.Take(words)
	}
	p.Run("holdfast man")
	p.Shell("holdfast man serve | grep -c ephemeral; test -s .local/share/man/man1/holdfast-serve.1")
	p.Run("--ready")
	p.Server("n1").Stop()
	if output, code := p.Try("holdfast status --ready"); output != "" || code != 1 {
		t.Errorf("without a node: got %q and exit %d, want silence and 1", output, code)
	}
}
