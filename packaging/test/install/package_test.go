//go:build linux

package install_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestDeb(t *testing.T) {
	t.Parallel()
	m, blocks := newMachine(t), page(t)
	m.install(blocks.installDeb)
	m.run("ls /usr/share/zsh/vendor-completions/_holdfast /usr/share/doc/holdfast/{copyright,changelog.gz,THIRD_PARTY_NOTICES}")
	equal(t, m.run("dpkg --verify holdfast"), "")
	m.quickStart()

	m.run(native(`
		dpkg-deb --raw-extract dist/holdfast_1.2.3_amd64.deb next
		sed -i 's/^Version:.*/Version: 1.2.4/' next/DEBIAN/control
		dpkg-deb -Znone --build next`))
	m.upgrade("dpkg --install next.deb")

	m.remove("dpkg --remove holdfast")
	m.run("test -e /etc/holdfast/holdfast.yaml")
	m.remove(blocks.removeDeb)
	m.run("test ! -e /etc/holdfast; test ! -L /etc/systemd/system/multi-user.target.wants/holdfast.service")

	m.install(blocks.installDeb)
	testenv.Contains(t, m.run("holdfast queue list"), "hello")
}

func TestDebWithoutSystemd(t *testing.T) {
	t.Parallel()
	m, blocks := newMachine(t), page(t)
	m.run("rm -rf /run/systemd {/usr,}/bin/systemd-sysusers")
	m.run(blocks.installDeb)
	m.remove(blocks.removeDeb)
	m.run("test ! -e /run/systemctl.log")
}

func TestLintian(t *testing.T) {
	t.Parallel()
	bash(t, dist(t), native(`"$1" --no-cfg --allow-root --fail-on error holdfast_1.2.3_amd64.deb`), tool.Path(t, "lintian"))
}

func TestRPM(t *testing.T) {
	t.Parallel()
	m, blocks := newMachine(t, "rpm"), page(t)
	const noDependencies = `rpm() { command rpm --nodeps "$@"; }; ` // on Debian, the rpm database is empty
	m.install(noDependencies + blocks.installRPM)
	m.run("ls /usr/share/zsh/site-functions/_holdfast /usr/share/licenses/holdfast/{LICENSE,THIRD_PARTY_NOTICES}")
	testenv.Contains(t, m.run(`rpm --query --queryformat '[%{FILENAMES} %{FILEFLAGS:fflags}\n]' holdfast`), "/etc/holdfast/holdfast.yaml cn\n")
	m.upgrade(native("rpm --nodeps --reinstall dist/holdfast-1.2.3-1.x86_64.rpm")) // runs the package scripts as an upgrade does
	m.remove(noDependencies + blocks.removeRPM)
	equal(t, m.run("ls /etc/holdfast"), "holdfast.yaml.rpmsave")
}

// install installs a package, and starts the service as the manual says.
func (m *machine) install(command string) {
	t := m.t
	t.Helper()
	testenv.Contains(t, m.run("rm -f /run/systemctl.log; "+command), "systemctl enable --now holdfast")
	equal(t, m.run("sort -u /run/systemctl.log"), "--system daemon-reload")
	equal(t, m.run("stat -c '%a %U:%G' /usr/bin/holdfast /etc/holdfast | uniq"), "755 root:root")
	equal(t, m.run(`stat -c '%a %U:%G' /etc/holdfast/holdfast.yaml /lib/systemd/system/holdfast.service \
		/usr/share/man/{man1/holdfast.1,man5/holdfast.yaml.5}.gz /usr/share/doc/holdfast/examples/{prometheus,grafana}/* \
		/usr/share/{bash-completion/completions/holdfast,fish/vendor_completions.d/holdfast.fish} | uniq`), "644 root:root")
	testenv.Contains(t, m.run("holdfast version"), "holdfast 1.2.3\n")
	testenv.Contains(t, m.run(page(t).service), `"/var/lib/holdfast"`)
	m.run("systemctl reload holdfast")
}

// upgrade checks that a command leaves the running node and its configuration alone.
func (m *machine) upgrade(command string) {
	m.t.Helper()
	m.run("echo 'log-level: warn' >> /etc/holdfast/holdfast.yaml; rm /run/systemctl.log")
	testenv.Contains(m.t, m.run(command), "systemctl restart holdfast")
	equal(m.t, m.run("sort -u /run/systemctl.log"), "--system daemon-reload")
	m.run("grep 'log-level: warn' /etc/holdfast/holdfast.yaml; systemctl is-active holdfast; systemctl restart holdfast")
}

// remove checks that a command stops the node and leaves its data.
func (m *machine) remove(command string) {
	m.t.Helper()
	testenv.Contains(m.t, m.run(command), "the data directory /var/lib/holdfast was not removed")
	m.run("test ! -e /usr/bin/holdfast; ! curl -s http://127.0.0.1:4566/health/live")
	equal(m.t, m.run("stat -c '%a %U:%G' /var/lib/holdfast"), "700 holdfast:holdfast")
}
