package main

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"holdfast.internal/jepsen/fault"
)

//go:embed settings
var settings embed.FS

// site holds the working directory and the processes of one broker.
type site struct {
	options options
	nodes   int
	tools   string // where the broker is installed
	dir     string // directory for data and configuration files
	log     *os.File
	env     []string
	pids    []int
	ended   chan error // receives an error when the first process exits
	undo    []func() error
}

func newSite(o options, id string, nodes int) (*site, error) {
	s := &site{options: o, nodes: nodes, tools: filepath.Join(o.tools, id), ended: make(chan error, 1)}
	here, err := os.Getwd() // the system's temporary directory may not be on a disk
	if err != nil {
		return nil, err
	}
	if s.log, err = os.Create(filepath.Join(o.out, fmt.Sprintf("%s-%d.log", id, nodes))); err != nil {
		return nil, err
	}
	if s.dir, err = os.MkdirTemp(here, ".holdfast-bench-"); err != nil {
		return nil, errors.Join(err, s.log.Close())
	}
	// Use a clean environment, so that the user's variables and dotfiles cannot tune a broker or redirect its tools.
	s.env = []string{"HOME=" + s.dir, "LANG=C.UTF-8", "PATH=" + s.tool("env/bin") + ":" + os.Getenv("PATH")}
	return s, nil
}

// close kills the processes and removes the data.
func (s *site) close() (err error) {
	for _, undo := range slices.Backward(s.undo) {
		err = errors.Join(err, undo())
	}
	return errors.Join(err, s.log.Close(), os.RemoveAll(s.dir))
}

func (s *site) tool(path string) string { return filepath.Join(s.tools, path) }

// configure expands the variables in an embedded settings/ file, writes the result to s.dir, and returns its path.
func (s *site) configure(name string, values map[string]string) (string, error) {
	text, err := settings.ReadFile("settings/" + name)
	if err != nil {
		return "", err
	}
	path := filepath.Join(s.dir, values["port"]+"-"+name)
	return path, os.WriteFile(path, []byte(os.Expand(string(text), func(key string) string { return values[key] })), 0o600)
}

// command returns a command that is killed, together with its children, when ctx is done.
func (s *site) command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, arguments...)
	cmd.Dir, cmd.Env, cmd.Stderr, cmd.SysProcAttr = s.dir, s.env, s.log, fault.ProcessAttributes()
	cmd.SysProcAttr.Setpgid = true
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// spawn starts a process that runs until the site is closed.
func (s *site) spawn(env []string, program string, arguments ...string) error {
	ctx, kill := context.WithCancel(context.Background())
	cmd := s.command(ctx, program, arguments...)
	cmd.Env, cmd.Stdout = slices.Concat(s.env, env), s.log
	if err := cmd.Start(); err != nil {
		kill()
		return err
	}
	gone := make(chan struct{})
	go func() {
		defer close(gone)
		_ = cmd.Wait() // the exit code is in ProcessState
		select {
		case s.ended <- fmt.Errorf("%s has exited (%v), see %s", filepath.Base(program), cmd.ProcessState, s.log.Name()):
		default:
		}
	}()
	s.pids = append(s.pids, cmd.Process.Pid)
	s.undo = append(s.undo, func() error { kill(); <-gone; return nil })
	return nil
}

// await calls try until it succeeds, one of the broker's processes exits, or ctx is done.
func (s *site) await(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case err := <-s.ended:
			return err
		case <-ctx.Done():
			return fmt.Errorf("not ready in time, see %s: %w", s.log.Name(), err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (s *site) awaitPorts(ctx context.Context, ports ...string) error {
	return s.await(ctx, func() error {
		for _, port := range ports {
			conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", loopback(port))
			if err != nil {
				return err
			}
			_ = conn.Close()
		}
		return nil
	})
}

// toolRate runs a load tool, and returns the highest number that pattern's capture group matches in the output.
func (s *site) toolRate(ctx context.Context, pattern, program string, arguments ...string) (float64, error) {
	output, err := s.command(ctx, program, arguments...).Output()
	_, logErr := s.log.Write(output)
	if err := errors.Join(err, logErr); err != nil {
		return 0, fmt.Errorf("run load tool, see %s: %w", s.log.Name(), err)
	}
	var highest float64
	for _, found := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(output), -1) {
		if rate, err := strconv.ParseFloat(strings.ReplaceAll(found[1], ",", ""), 64); err == nil {
			highest = max(highest, rate)
		}
	}
	if highest == 0 {
		return 0, fmt.Errorf("the load tool reported no rate, see %s", s.log.Name())
	}
	return highest, nil
}

func loopback(port string) string { return "127.0.0.1:" + port }

// freePorts returns n distinct unused loopback ports.
func freePorts(ctx context.Context, n int) ([]string, error) {
	var ports []string
	for range n {
		l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", loopback("0"))
		if err != nil {
			return nil, fmt.Errorf("choose port: %w", err)
		}
		defer func() { _ = l.Close() }()
		ports = append(ports, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
	}
	return ports, nil
}
