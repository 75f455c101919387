package manual

import (
	"fmt"
	"os"
	"path/filepath"
)

// StandIn installs a bash script as the command named program. The script can wrap the real command, or check the
// arguments of a command that cannot run here. Addresses and paths in the script are not mapped.
func (p *Page) StandIn(program, script string) {
	p.t.Helper()
	// A child process writes the executable. If this process had it open for writing while another test forked, running
	// it would fail with "text file busy".
	text := filepath.Join(p.scratch, program+".txt")
	p.must(os.WriteFile(text, []byte("#!/usr/bin/env bash\nset -euo pipefail\n"+script+"\n"), 0o600))
	install := p.start(fmt.Sprintf("command -p install %q %q", text, filepath.Join(p.scratch, program)))
	if install.wait() != 0 {
		p.t.Fatalf("%s: %s", p.file, install.output())
	}
}

// UseAWS installs the AWS CLI at path as the aws command. A call whose --endpoint-url is not one of the test's
// addresses fails before the CLI starts, because it might reach real AWS.
func (p *Page) UseAWS(path string) {
	p.t.Helper()
	p.StandIn("aws", fmt.Sprintf(`[[ " $*" =~ " --endpoint-url "https?"://%s" ]] || { echo "aws $*: no --endpoint-url of the test" >&2; exit 2; }
exec %q "$@"`, p.network, path))
}
