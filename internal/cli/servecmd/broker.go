package servecmd

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/delivery"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/httpapi/history"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services"
	"holdfast.internal/raftfsm"
)

const (
	// Shutdown takes at most stopTimeout. Within that time, requests in progress get responseTimeout to finish.
	stopTimeout     = 4 * time.Second
	responseTimeout = 2 * time.Second

	// noticeTime is how long a stopping member keeps responding, always with "Connection: close", so that load
	// balancers notice that it is not ready. Closing idle connections immediately could fail a request that was just
	// assigned to one. The wait is split into noticeSteps sleeps, so that a pause of the process uses up only one step.
	noticeTime  = time.Second
	noticeSteps = 10

	// lastWordTimeout is how long failStop waits for its final log line to be written before it exits anyway.
	lastWordTimeout = time.Second
)

// broker is a running node together with its API and admin servers.
type broker struct {
	log      *slog.Logger
	exit     func(code int) // exits the process; does not return
	https    bool
	terminal bool // whether SIGHUP may mean that the controlling terminal was closed
	systemd  systemd

	apiPort   net.Listener
	adminPort net.Listener
	peerPort  net.Listener // nil for a standalone node
	node      *cluster.Node
	api       *httpapi.Server
	admin     *http.Server
	buffers   buffers
	audit     *audit.Log        // nil without --audit-log
	peers     *peer.Credentials // nil if the node is standalone or peer traffic is unencrypted
	apiFiles  *fileWatch        // watches the API certificate and key files; nil without HTTPS
	adminTLS  adminTLS
	ended     chan error                        // receives the error of a server that stopped unexpectedly, or of watchAccess
	failed    atomic.Pointer[cmdutil.ExitError] // the fatal error, set by failStop
	hangup    chan os.Signal                    // receives SIGHUP
	drained   chan struct{}                     // receives a shutdown request from the admin port
	stopped   chan struct{}                     // closed when wait returns

	resources     *declaredResources // nil without --resources
	stopResources func()             // nil unless the resources file is being applied in the background

	stopBackups func() // nil without scheduled backups
	leftovers   *leftovers
}

// startBroker starts a node and its servers. It checks the certificates and opens the ports first, so that problems
// with them surface before the data directory is touched, and so that early clients wait instead of being refused.
func startBroker(ctx context.Context, f *serveFlags, logger *slog.Logger) (*broker, error) {
	if f.TLSCert != "" {
		if _, err := tls.LoadX509KeyPair(f.TLSCert, f.TLSKey); err != nil {
			return nil, fmt.Errorf("load certificate %s: %w", f.TLSCert, err)
		}
	}
	adminTLS, err := f.loadAdminTLS()
	if err != nil {
		return nil, err
	}
	identities, err := f.readIdentities(logger)
	if err != nil {
		return nil, err
	}
	declared, err := f.readResources()
	if err != nil {
		return nil, err
	}
	b := &broker{
		log: logger, exit: os.Exit, https: f.TLSCert != "", ended: make(chan error, 3), hangup: make(chan os.Signal, 1),
		terminal: cmdutil.TiedToTerminal(), drained: make(chan struct{}, 1), stopped: make(chan struct{}),
		systemd: findSystemd(logger), leftovers: f.leftovers, resources: declared, adminTLS: adminTLS,
	}
	signal.Notify(b.hangup, syscall.SIGHUP) // registered early so that a SIGHUP during startup does not kill the process
	err = b.listen(f)
	if err == nil {
		err = b.startAudit(&f.auditFlags)
	}
	if err == nil {
		err = b.start(ctx, f)
	}
	if err != nil {
		signal.Stop(b.hangup)
		b.stopAudit()
		return nil, errors.Join(err, closePorts(b.apiPort, b.adminPort, b.peerPort))
	}
	b.applyIdentities(ctx, identities, f.rootKey.ID)
	if err := b.applyResources(ctx, f.Ephemeral); err != nil {
		signal.Stop(b.hangup)
		return nil, b.end(err)
	}
	go func() { b.ended <- b.api.Serve(b.apiPort) }()
	go func() { b.ended <- b.serveAdmin() }()
	return b, nil
}

// start starts the node and creates the API and admin servers.
func (b *broker) start(ctx context.Context, f *serveFlags) error {
	config, err := f.clusterConfig(b)
	if err != nil {
		return err
	}
	if config.Site, err = b.site(); err != nil {
		return err
	}
	b.peers = config.PeerCredentials
	if f.hasConsole() {
		config.Console = b.adminTLS.advertised(b.adminPort.Addr())
	}
	config.Seed.SNSURL, config.APIURL = b.apiURL(), b.apiURLAt(peerHost(&config))
	config.SeedGiven = f.given // a setting has the name of its flag
	config.SetCommand = func(given raftfsm.NamedSetting) string { return f.setCommand(b.adminURL(), given) }
	all := services.All()
	if b.node, err = all.StartNode(ctx, config); err != nil {
		return &cmdutil.ExitError{Code: cluster.ExitCode(err), Err: fmt.Errorf("start node: %w", err)}
	}
	if err := b.watchAccess(ctx, f); err != nil {
		return errors.Join(err, b.node.Close())
	}
	if b.https {
		b.apiFiles = watchFiles(f.TLSCert, f.TLSKey)
	}
	metrics := admin.NewMetrics()
	api := f.apiConfig(b.log, metrics, b.audit)
	api.IsVoter = func() bool { return b.node.IsVoter() || b.node.IsStandby() } // a standby would otherwise stall a rollout forever
	if b.resources != nil {
		api.Resources = b.resources.health
	}
	if f.hasConsole() {
		api.ConsoleURL = b.consoleURLAt
	}
	if b.api, err = all.NewAPI(b.node, api); err != nil {
		return errors.Join(err, b.node.Close())
	}
	b.buffers.add(b.api.BufferedBytes)
	port := all.NewAdmin(b.node, admin.Config{
		Node: reportedNode{b.node, b.resources}, API: b.api,
		Metrics: metrics, Certificates: b.shownCertificates, Logger: b.log, MetricsQueues: f.MetricsQueues,
		Audit:   b.audit,
		History: history.NewView(b.node, b.node.MetricStore()),
		Backups: b.startBackups(f),
		Stop:    b.askToStop,
		APIURL:  b.apiURLAt,
		Access:  b.adminAccess(f),
		RootKey: f.rootKey, NeverOpen: f.neverOpen(),
		NoConsole: !f.hasConsole(),
	})
	b.admin = b.newAdminServer(f, port)
	return nil
}

// site describes the broker's own ports, for the check that restricts which addresses delivery endpoints may use.
func (b *broker) site() (delivery.Site, error) {
	api, isTCP := b.apiPort.Addr().(*net.TCPAddr)
	site := delivery.Site{Loopback: isTCP && api.IP.IsLoopback()}
	for _, port := range []net.Listener{b.adminPort, b.peerPort} {
		if port == nil {
			continue
		}
		addresses, err := delivery.ListenerPorts(port.Addr().String())
		if err != nil {
			return site, err
		}
		site.Ports = append(site.Ports, addresses...)
	}
	return site, nil
}

func (b *broker) apiURL() string {
	if b.https {
		return portURL("https", b.apiPort.Addr())
	}
	return portURL("http", b.apiPort.Addr())
}

// apiURLAt returns the API URL for a client that reaches this machine as host.
func (b *broker) apiURLAt(host string) string {
	at, ok := b.apiPort.Addr().(*net.TCPAddr)
	if !ok || !at.IP.IsUnspecified() || host == "" {
		return b.apiURL()
	}
	scheme, _, _ := strings.Cut(b.apiURL(), "://")
	return scheme + "://" + net.JoinHostPort(host, fmt.Sprint(at.Port))
}

// peerHost returns the host by which other members reach this node, or "" for a standalone node.
func peerHost(c *cluster.Config) string {
	for _, m := range c.Members {
		if host, _, err := net.SplitHostPort(m.Address); err == nil && m.Name == c.NodeName {
			return host
		}
	}
	return ""
}

func (b *broker) adminURL() string { return b.adminTLS.url(b.adminPort.Addr()) }

// consoleURLAt returns the web console's URL for a client that reaches this machine as host.
func (b *broker) consoleURLAt(host string) string {
	if public := admin.ConsoleURL(b.node.Settings()); public != "" {
		return public
	}
	if at, ok := b.adminPort.Addr().(*net.TCPAddr); ok && at.IP.IsUnspecified() && host != "" {
		return b.adminTLS.scheme() + "://" + net.JoinHostPort(host, fmt.Sprint(at.Port)) + "/console/"
	}
	return b.adminURL() + "/console/"
}

// wait blocks until ctx is done, a drain is requested or a server fails, and then stops the broker. SIGHUP reloads the
// certificates, except that it stops a node that has no certificates and is tied to a terminal.
func (b *broker) wait(ctx context.Context) error {
	defer close(b.stopped)
	defer signal.Stop(b.hangup)
	look := time.NewTicker(certificatesEvery)
	defer look.Stop()
	told := reminders{}
	b.watchCertificates(told, time.Now())
	for {
		select {
		case <-ctx.Done():
			return b.end(nil)
		case <-b.drained:
			return b.end(nil)
		case err := <-b.ended:
			return b.end(fmt.Errorf("serve: %w", err))
		case <-b.hangup:
			if b.terminal && len(b.certificates()) == 0 {
				return b.end(nil)
			}
			b.reread()
		case now := <-look.C:
			b.watchCertificates(told, now)
		}
	}
}

// askToStop makes wait stop the broker, and returns a channel that is closed once the broker has stopped.
func (b *broker) askToStop() <-chan struct{} {
	select {
	case b.drained <- struct{}{}:
	default: // a stop has already been requested
	}
	return b.stopped
}

// end stops the broker and returns reason. If failStop has been called, its error takes precedence, and end first gives
// it time to log the error and exit.
func (b *broker) end(reason error) error {
	if b.failed.Load() == nil {
		b.stop()
	}
	if failed := b.failed.Load(); failed != nil {
		time.Sleep(2 * lastWordTimeout) // failStop normally exits the process before this sleep ends
		return failed
	}
	return reason
}

// stop finishes the requests in progress and closes the node. It abandons either step on timeout, which is safe because
// every acknowledged write is already on disk.
func (b *broker) stop() {
	b.log.Info("stopping")
	b.systemd.stopping()
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if b.stopResources != nil {
		b.stopResources()
	}
	b.api.Drain()
	b.node.Drain()
	if b.stopBackups != nil {
		b.stopBackups()
	}
	if b.peerPort != nil {
		for range noticeSteps {
			time.Sleep(noticeTime / noticeSteps)
		}
	}

	responses, cancelResponses := context.WithTimeout(ctx, responseTimeout)
	defer cancelResponses()
	if err := errors.Join(b.api.Shutdown(responses), b.admin.Shutdown(responses)); err != nil {
		b.log.Warn("shutdown closed connections with requests still in progress", "err", err)
	}
	b.breakConnections()
	b.stopAudit()

	closed := make(chan error, 1)
	go func() { closed <- b.node.Close() }()
	select {
	case err := <-closed:
		if err != nil {
			b.log.Error("node did not shut down cleanly", "err", err)
			return
		}
		b.log.Info("stopped")
	case <-ctx.Done():
		b.log.Warn("shutdown timed out; exiting without waiting for the node to close")
	}
}

// breakConnections immediately closes the API and admin ports and all their connections. It leaves the peer port open,
// because the node needs that port to transfer leadership.
func (b *broker) breakConnections() {
	_ = closePorts(b.apiPort, b.adminPort)
	if b.api != nil {
		b.api.Abort()
	}
	if b.admin != nil {
		_ = b.admin.Close()
	}
}

// failStop exits the process after a fatal error. It closes client connections first, because the kernel would keep
// them open for as long as a thread hangs in fsync. It may be called from any goroutine, and does not return.
func (b *broker) failStop(code int, reason error) {
	b.failed.Store(&cmdutil.ExitError{Code: code, Err: reason}) // set before closing the ports, which wakes up wait
	b.breakConnections()
	time.AfterFunc(lastWordTimeout, func() { b.exit(code) }) // exit even if writing the log line blocks
	b.log.Error("node is exiting after a fatal error", "exit_code", code, "err", reason)
	b.leftovers.remove(b.log)
	b.exit(code)
}

func (f *serveFlags) clusterConfig(b *broker) (c cluster.Config, err error) {
	c = cluster.Config{
		DataDir:         f.Data,
		Ephemeral:       f.Ephemeral,
		NodeName:        f.Node,
		PeerListener:    b.peerPort,
		RequestTimeout:  f.RequestTimeout,
		Logger:          b.log,
		Keyring:         f.masterKeys,
		ReadKeyring:     f.masterKeyReader(),
		Encrypt:         f.Encrypt,
		Fatal:           b.failStop,
		Memory:          int64(f.Memory),
		Buffers:         b.buffers.bytes,
		DiskReserve:     int64(f.DiskReserve),
		ScrubInterval:   cmp.Or(f.ScrubInterval, -1),
		SnapshotEntries: f.TestSnapshotEntries,
		RetainLog:       int64(f.TestRetainLog),
		Version:         cmdutil.BuildVersion(),
	}
	if c.Seed, err = f.seed(); err != nil {
		return c, err
	}
	c.Founder = f.Founder
	if c.Members, err = f.members(); err != nil {
		return c, err
	}
	c.PeerCredentials, err = f.peerCredentials(b.log)
	return c, err
}

func (f *serveFlags) apiConfig(logger *slog.Logger, metrics *admin.Metrics, auditLog *audit.Log) httpapi.Config {
	return httpapi.Config{
		Logger:         logger,
		TrustedProxies: f.TrustedProxy,
		RootKey:        f.rootKey,
		NeverOpen:      f.neverOpen(),
		NodeName:       f.Node,
		CertFile:       f.TLSCert,
		KeyFile:        f.TLSKey,
		MaxBodies:      requestBudget(f.Memory),
		MaxConnections: min(maxConnections(), connectionBudget(f.Memory)),
		Observe:        metrics.ObserveRequest,
		OverQuota:      metrics.ObserveOverQuota,
		UnsentSMS:      metrics.ObserveUnsentSMS,
		Audit:          auditLog,
		CORSOrigins:    f.CORSOrigin,
	}
}
