package cli

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

// SIGHUP reloads the certificate. If the new file is invalid, the old certificate stays in use.
func TestCertificateIsReread(t *testing.T) {
	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	writeCertificate(t, certFile, keyFile, 1)
	s := serve(t, t.TempDir(), "--tls-cert", certFile, "--tls-key", keyFile)
	if !strings.HasPrefix(s.API, "https://") {
		t.Fatalf("got API %s, want https", s.API)
	}
	if got := servedSerial(t, s); got != 1 {
		t.Errorf("got certificate %d, want 1", got)
	}

	clitest.WriteFile(t, certFile, "no certificate")
	clitest.HangUp(t)
	waitForLog(t, s, `"level":"WARN","msg":"certificate reload failed; keeping the previous certificate","certificate":"api","not_after":"`)
	if got := servedSerial(t, s); got != 1 {
		t.Errorf("after a bad file: got certificate %d, want 1", got)
	}

	writeCertificate(t, certFile, keyFile, 2)
	clitest.HangUp(t)
	waitForLog(t, s, "certificate reloaded")
	if got := servedSerial(t, s); got != 2 {
		t.Errorf("got certificate %d, want 2", got)
	}
}

// SIGHUP also reloads the certificate that a member presents to its peers.
func TestPeerCertificateIsReread(t *testing.T) {
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	command(t, 0, "cert", "ca", "--dir", dir)
	command(t, 0, "cert", "node", "n1", "--dir", dir)
	own := certificate(t, path("n1.pem"))
	s := serve(t, t.TempDir(), "--cluster", "n1=127.0.0.2:1,n2=127.0.0.1:2", "--peer", "127.0.0.1:0",
		"--peer-ca", path("ca.pem"), "--peer-cert", path("n1.pem"), "--peer-key", path("n1-key.pem"))
	clitest.HangUp(t)
	waitForLog(t, s, "certificate reloaded")
	clitest.WriteFile(t, path("n1.pem"), "no certificate")
	clitest.HangUp(t)
	waitForLog(t, s, `"level":"WARN","msg":"certificate reload failed; keeping the previous certificate","certificate":"peer","not_after":"`)
	metrics := get(t, http.DefaultClient, s.Admin+"/metrics", http.StatusOK)
	for name, cert := range map[string]*x509.Certificate{"peer": own, "peer-ca": certificate(t, path("ca.pem"))} {
		want := fmt.Sprintf("holdfast_certificate_not_after_seconds{certificate=%q} %v\n", name, float64(cert.NotAfter.Unix()))
		if !strings.Contains(metrics, want) {
			t.Errorf("got no metric %s", want)
		}
	}
}

func TestCertificateIsMissing(t *testing.T) {
	none, data := filepath.Join(t.TempDir(), "none.pem"), filepath.Join(t.TempDir(), "data")
	out := command(t, cmdutil.ExitNo, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0",
		"--tls-cert", none, "--tls-key", none)
	if !strings.Contains(out, "none.pem") {
		t.Errorf("got %q, want the name of the file", out)
	}
	if _, err := os.Stat(data); !os.IsNotExist(err) {
		t.Errorf("the data directory was touched: %v", err)
	}
}

func waitForLog(t *testing.T, s *served, text string) {
	t.Helper()
	for deadline := time.Now().Add(timeout); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if strings.Contains(s.log.String(), text) {
			return
		}
	}
	t.Fatalf("got no line with %q in %v", text, timeout)
}

// servedSerial returns the serial number of the certificate that the API port presents.
func servedSerial(t *testing.T, s *served) int64 {
	t.Helper()
	conn, err := tls.Dial("tcp", strings.TrimPrefix(s.API, "https://"), &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0].SerialNumber.Int64()
}

func writeCertificate(t *testing.T, certFile, keyFile string, serial int64) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := x509.Certificate{
		SerialNumber: big.NewInt(serial),
		NotAfter:     time.Now().Add(time.Hour),
		IPAddresses:  []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, &template, &template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	keyBytes, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	clitest.WriteFile(t, certFile, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
	clitest.WriteFile(t, keyFile, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyBytes})))
}

func TestAPICertificateIsTakenUpWithoutASignal(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	writeCertificate(t, certFile, keyFile, 1)
	s := serve(t, t.TempDir(), "--tls-cert", certFile, "--tls-key", keyFile)
	writeCertificate(t, certFile, keyFile, 2)
	waitForLog(t, s, "API certificate reloaded")
	if got := servedSerial(t, s); got != 2 {
		t.Errorf("got certificate %d, want 2", got)
	}
}
