package servecmd

import (
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// tellUnknown warns about each HOLDFAST_ environment variable that matches no flag of any command, because it is
// probably misspelled. The value is not logged, because it may be a secret.
func tellUnknown(app *kong.Application, log *slog.Logger) {
	known := map[string]bool{adminclient.TokenVariable: true, adminclient.TokenFileVariable: true}
	for _, command := range app.Leaves(false) {
		for _, flag := range command.Flags {
			for _, name := range flag.Envs {
				known[name] = true
			}
		}
	}
	environment := os.Environ()
	slices.Sort(environment)
	for _, variable := range environment {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, cmdutil.EnvPrefix+"_") && !known[name] && !serviceLink.MatchString(variable) {
			log.Warn("environment variable ignored: it does not match any flag", "variable", name)
		}
	}
}

// serviceLink matches the NAME=VALUE variables that Kubernetes injects into every pod for a Service. They have our
// prefix if the Service is named holdfast or holdfast-something.
var serviceLink = regexp.MustCompile(
	`^\w+_(SERVICE_(HOST|PORT(_\w+)?)=|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=|PORT=(tcp|udp|sctp)://)`)

// isSetForClients reports whether flag is the --admin flag of serve and HOLDFAST_ADMIN holds a URL or a list. Those
// forms are meant for the client commands and are not listen addresses.
func isSetForClients(app *kong.Application, flag *kong.Flag) bool {
	return flag == ServeFlag(app, "admin") && strings.ContainsAny(os.Getenv(cmdutil.AdminVariable), "/,")
}

// ResolveAdmin picks the admin address of serve when HOLDFAST_ADMIN is set for client commands. It uses the variable if
// that names a single loopback port. Any other address may belong to another node, so the default applies instead.
func ResolveAdmin(ctx *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	if !isSetForClients(ctx.Model, flag) {
		return nil, nil
	}
	value := os.Getenv(cmdutil.AdminVariable)
	_, address, _ := strings.Cut(adminclient.URL(value), "://")
	if host, err := peer.SplitAddress(address); err == nil && cmdutil.IsLoopback(host) && !strings.Contains(value, ",") {
		return address, nil
	}
	return flag.Default, nil
}
