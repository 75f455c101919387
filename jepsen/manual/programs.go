package manual

import (
	"fmt"
	"os"
	"path/filepath"
)

// StandIn has the commands find a bash script under the name of a program: one that wraps
// the real program, or checks the arguments for one that cannot run here. The script is
// not mapped.
func (p *Page) StandIn(program, script string) {
	p.t.Helper()
	// A child writes the file: one that this process has open while another test forks
	// could not be run ("text file busy").
	text := filepath.Join(p.scratch, program+".txt")
	p.must(os.WriteFile(text, []byte("#!/usr/bin/env bash\nset -euo pipefail\n"+script+"\n"), 0o600))
	install := p.start(fmt.Sprintf("command -p install %q %q", text, filepath.Join(p.scratch, program)))
	if install.wait() != 0 {
		p.t.Fatalf("%s: %s", p.file, install.output())
	}
}

// UseAWS has the commands find the AWS CLI of that path as aws. A call without an
// --endpoint-url of the test fails before the CLI starts, since it might go to Amazon.
func (p *Page) UseAWS(path string) {
	p.t.Helper()
	p.StandIn("aws", fmt.Sprintf(`[[ " $*" =~ " --endpoint-url "https?"://%s" ]] || { echo "aws $*: no --endpoint-url of the test" >&2; exit 2; }
exec %q "$@"`, p.network, path))
}
