package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

const (
	// rollPath is the route on the admin load balancer that starts a rolling restart. The response body streams the
	// progress, and the trailer rollResult holds rollDone or the reason why the restart stopped.
	rollPath   = "/trial/roll"
	rollResult = "Roll-Result"
	rollDone   = "done"

	// rollTimeout bounds both the wait until a node can be stopped safely and the wait until it is ready again.
	rollTimeout = 2 * time.Minute

	readyPoll = 50 * time.Millisecond
)

// askToRoll asks the running trial process for a rolling restart and copies its progress messages to progress.
func (t *trial) askToRoll(ctx context.Context, progress io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+t.adminListen+rollPath, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("cannot reach the cluster; check that make cluster is running with the same ARGS: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the server at %s was not started by make cluster: it responded with %s", t.adminListen, response.Status)
	}
	if _, err := io.Copy(progress, response.Body); err != nil {
		return fmt.Errorf("the rolling restart will stop after the current node: %w", err)
	}
	if result := response.Trailer.Get(rollResult); result != rollDone {
		return errors.New(result)
	}
	return nil
}

// serveRoll returns the handler for rollPath. ctx is the lifetime of the whole cluster.
func (t *trial) serveRoll(ctx context.Context) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Trailer", rollResult)
		w.WriteHeader(http.StatusOK)
		result := rollDone
		if err := t.roll(ctx, r.Context(), flushing{w}); err != nil {
			result = err.Error()
		}
		w.Header().Set(rollResult, result)
	}
}

// flushing is a writer that flushes after every write. It ignores errors, so a client that disconnects cannot break a
// restart in progress.
type flushing struct{ w http.ResponseWriter }

func (f flushing) Write(b []byte) (int, error) {
	_, _ = f.w.Write(b)
	_ = http.NewResponseController(f.w).Flush()
	return len(b), nil
}

// roll restarts the nodes one at a time with the binary currently on disk, waiting for each to be ready. Nodes that are
// down are started first. Once the context wanted is done, no further node is stopped.
func (t *trial) roll(ctx, wanted context.Context, progress io.Writer) error {
	if !t.starting.TryLock() {
		return errors.New("another rolling restart is in progress")
	}
	defer t.starting.Unlock()
	var up, down []int
	for i := 1; i <= nodes; i++ {
		if t.isDown(ctx, i) {
			down = append(down, i)
		} else {
			up = append(up, i)
		}
	}
	if err := t.bringUp(ctx, progress, down...); err != nil {
		return err
	}
	for _, i := range up {
		if err := wanted.Err(); err != nil {
			return err
		}
		if err := t.drain(ctx, progress, i); err != nil {
			return err
		}
		if err := t.bringUp(ctx, progress, i); err != nil {
			return err
		}
	}
	return nil
}

// isDown reports whether node i is not running, either as a child of this process or in another terminal.
func (t *trial) isDown(ctx context.Context, i int) bool {
	select {
	case <-t.children[i].ended:
		return errors.Is(t.checkReady(ctx, i), syscall.ECONNREFUSED)
	default:
		return false
	}
}

// drain stops node i as soon as the rest of the cluster can tolerate its absence.
func (t *trial) drain(ctx context.Context, progress io.Writer, i int) error {
	child := t.children[i]
	child.drained.Store(true)
	defer child.drained.Store(false)
	cmd := exec.CommandContext(ctx, t.binary, "drain", "--admin", t.admin(i), "--wait", rollTimeout.String())
	cmd.Stdout, cmd.Stderr = progress, progress
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(cmd.Args, " "), err)
	}
	<-child.ended
	return nil
}

// bringUp starts nodes, and waits until they are ready.
func (t *trial) bringUp(ctx context.Context, progress io.Writer, which ...int) error {
	for _, i := range which {
		if err := t.startNode(ctx, i); err != nil {
			return err
		}
	}
	deadline := time.After(rollTimeout)
	for _, i := range which {
		for t.checkReady(ctx, i) != nil {
			select {
			case <-t.children[i].ended:
				return fmt.Errorf("n%d exited, so the remaining nodes were not restarted: see %s.log", i, t.directory(i))
			case <-deadline:
				return fmt.Errorf("n%d is not ready after %v, so the remaining nodes were not restarted: see %s.log", i, rollTimeout, t.directory(i))
			case <-time.After(readyPoll):
			}
		}
		_, _ = fmt.Fprintf(progress, "n%d is ready\n", i)
	}
	return nil
}

// checkReady returns nil if the readiness check of node i succeeds.
func (t *trial) checkReady(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+t.api(i)+"/health/ready", nil)
	if err != nil {
		return err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}
