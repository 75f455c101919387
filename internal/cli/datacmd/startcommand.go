package datacmd

import (
	"fmt"
	"os"
	"strings"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// startCommand returns the shell command that starts a single node on a restored or recovered data directory. The
// directory holds no keys, so the command reads the required ones from environment variables, and the shell fails with
// a message if a variable is unset.
func startCommand(node, dir string, needs store.StartNeeds) string {
	command := fmt.Sprintf("  holdfast serve --node %s --data %s --expect-data%s", cmdutil.ShellQuote(node), cmdutil.ShellQuote(dir), localAdminFlag())
	var notes string
	if needs.Encrypted || needs.MasterKey != "" {
		command += flagFromEnvironment("master-key-file")
	}
	switch {
	case needs.Encrypted:
		command += " --encrypt"
		notes += "The directory is encrypted. First export HOLDFAST_MASTER_KEY_FILE with the path of the key file that this command used.\n"
		if needs.MasterKey != "" {
			notes += fmt.Sprintf("The file must also contain master key %s, which encrypts the secrets.\n", needs.MasterKey)
		}
	case needs.MasterKey != "":
		notes += fmt.Sprintf("Secrets are encrypted with master key %s. First export HOLDFAST_MASTER_KEY_FILE with the path of that key's file.\n",
			needs.MasterKey)
	}
	if needs.RootKey {
		command += flagFromEnvironment("root-access-key") + flagFromEnvironment("root-secret-key-file")
		notes += "Authentication is enforced. First export HOLDFAST_ROOT_ACCESS_KEY and HOLDFAST_ROOT_SECRET_KEY_FILE with the old root key\n" +
			"or a new one (see holdfast key generate --help).\n"
	}
	return command + "\n" + notes
}

func flagFromEnvironment(flag string) string {
	return fmt.Sprintf(` --%s "${%s_%s:?}"`, flag, cmdutil.EnvPrefix, strings.ToUpper(strings.ReplaceAll(flag, "-", "_")))
}

// localAdminFlag returns an --admin flag to override HOLDFAST_ADMIN if that names other hosts, such as the old cluster.
func localAdminFlag() string {
	value := os.Getenv(cmdutil.AdminVariable)
	host, err := peer.SplitAddress(strings.TrimPrefix(adminclient.URL(value), "http://"))
	if value == "" || err == nil && cmdutil.IsLoopback(host) && !strings.Contains(value, ",") {
		return ""
	}
	return " --admin 127.0.0.1:4567"
}
