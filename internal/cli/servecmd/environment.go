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

// tellUnknown warns of each variable in the environment that looks like the twin of a
// flag, of whatever command, and is none: it was probably misspelt. Its value may be a
// secret.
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

// serviceLink matches the NAME=VALUE that Kubernetes gives every pod for a Service,
// here for one called holdfast or holdfast-something.
var serviceLink = regexp.MustCompile(
	`^\w+_(SERVICE_(HOST|PORT(_\w+)?)=|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=|PORT=(tcp|udp|sctp)://)`)

// isSetForClients reports whether flag is --admin of serve, and its twin has a form
// that is meant for the other commands: a URL or a list.
func isSetForClients(app *kong.Application, flag *kong.Flag) bool {
	return flag == ServeFlag(app, "admin") && strings.ContainsAny(os.Getenv(cmdutil.AdminVariable), "/,")
}

// ResolveAdmin lets serve start where cmdutil.AdminVariable is set for clients. It listens
// where they will ask if that is one port on loopback; any other may be another node's.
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
