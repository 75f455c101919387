package queuecmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

type queueTail struct{ queueLook }

// Run prints events until it is interrupted. It returns an error if the node ends the stream.
func (c *queueTail) Run(out *cmdutil.Console) error {
	target, err := c.url(out, c.StaleFlag)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(out.Ctx, http.MethodGet, target+"/tail"+c.Query(url.Values{}), nil)
	if err != nil {
		return fmt.Errorf("address %s: %w", target, err)
	}
	response, err := adminclient.Send(request)
	if err != nil {
		return stopped(out.Ctx, err)
	}
	defer response.Body.Close() //nolint:errcheck // the rest of the stream is not needed
	if response.StatusCode != http.StatusOK {
		data, _ := io.ReadAll(io.LimitReader(response.Body, adminclient.MaxResponseSize))
		return fmt.Errorf("queue %s: %w", c.Name, adminclient.ResponseError(response, data))
	}
	return stopped(out.Ctx, c.print(out, response.Body))
}

// stopped returns err, or nil if the command was interrupted, which is the normal way to end it.
func stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (c *queueTail) print(out *cmdutil.Console, stream io.Reader) error {
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		var step admin.Step
		if err := json.Unmarshal(lines.Bytes(), &step); err != nil {
			return fmt.Errorf("decode event: %w", err)
		}
		if err := c.printStep(out.Stdout, &step); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read events: %w", err)
	}
	return errors.New("the node closed the event stream: it is stopping, or the credentials have expired or were revoked")
}

func (c *queueTail) printStep(w io.Writer, step *admin.Step) error {
	if c.JSON {
		return cmdutil.WriteJSON(w, step)
	}
	if step.Dropped > 0 {
		if _, err := fmt.Fprintf(w, "… %d events skipped because this command could not keep up\n", step.Dropped); err != nil {
			return fmt.Errorf("write event: %w", err)
		}
	}
	line := fmt.Sprintf("%s  %-9s  %5s  %-36s  %s",
		cmdutil.TimeText(step.TimeMS), step.Event, numberText(step.Sequence), cmdutil.OrDash(step.MessageID), stepText(step))
	if _, err := fmt.Fprintln(w, strings.TrimRight(line, " ")); err != nil {
		return fmt.Errorf("write event: %w", err)
	}
	return nil
}
