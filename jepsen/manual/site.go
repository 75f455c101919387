package manual

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

var (
	// addressForm matches an IPv4 address or localhost with any port, or any host with one of Holdfast's ports.
	addressForm = regexp.MustCompile(`\b(\d+\.\d+\.\d+\.\d+|localhost):\d+|[\w.-]*:456[678]\b`)
	pathForm    = regexp.MustCompile(`(^|[\s=<>])["']?/\w[\w./-]*`)
	urlForm     = regexp.MustCompile(`https?://([\w.\[-]+)`)
)

// Address maps a HOST:PORT written in the page to the address used in this test. Each host gets its own loopback
// address, so that outgoing connections cannot take its ports.
func (p *Page) Address(written string) string {
	p.t.Helper()
	host, port, err := net.SplitHostPort(written)
	p.must(err)
	if strings.HasPrefix(host, p.network) {
		return written
	}
	if host == "" || host == "localhost" || host == "0.0.0.0" {
		host = "127.0.0.1"
	}
	if p.hosts[host] == "" {
		p.hosts[host] = fmt.Sprint(p.network, len(p.hosts)+1)
	}
	written = net.JoinHostPort(host, port)
	for p.addresses[written] == "" {
		listener, err := net.Listen("tcp", p.hosts[host]+":0")
		if errors.Is(err, syscall.EADDRNOTAVAIL) {
			p.t.Skip("needs loopback addresses other than 127.0.0.1")
		}
		p.must(err)
		p.must(listener.Close())
		if free := listener.Addr().String(); !slices.Contains(slices.Collect(maps.Values(p.addresses)), free) {
			p.addresses[written] = free
		}
	}
	return p.addresses[written]
}

// Path maps a path written in the page into the test's directory, which serves as both the file system root and the
// initial working directory.
func (p *Page) Path(written string) string {
	if strings.HasPrefix(written, p.root) || strings.HasPrefix(written, "/dev/") {
		return written
	}
	return p.root + string(filepath.Separator) + strings.TrimPrefix(written, "/")
}

// Replace substitutes actual for written in all later commands. Use it for placeholders and for resources that the test
// has set up. Addresses and paths in actual are not mapped.
func (p *Page) Replace(written, actual string) { p.replacements[written] = actual }

// localize applies the replacements to a script and maps its addresses and paths to those of the test.
func (p *Page) localize(script string) string {
	p.t.Helper()
	for _, written := range slices.Backward(slices.Sorted(maps.Keys(p.replacements))) { // reverse order tries each string before its prefixes
		if before, after, found := strings.Cut(script, written); found {
			return p.localize(before) + p.replacements[written] + strings.TrimPrefix(p.localize("\x00"+after), "\x00") // the NUL keeps a leading "/" from matching as a new path
		}
	}
	script = addressForm.ReplaceAllStringFunc(script, p.Address)
	for _, url := range urlForm.FindAllStringSubmatch(script, -1) {
		if !strings.HasPrefix(url[1], p.network) {
			p.t.Fatalf("%s: %s is outside the test: Replace it", p.file, url[0])
		}
	}
	return pathForm.ReplaceAllStringFunc(script, func(match string) string {
		start := strings.Index(match, "/")
		return match[:start] + p.Path(match[start:])
	})
}
