package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// signaturesSetting is the cluster setting that omits the signature from envelopes in queues.
const signaturesSetting = "sns-queue-signatures"

// turnSignaturesOff changes signaturesSetting. Only the older binary may lack the setting, and then keeps signing.
func (r *rig) turnSignaturesOff(ctx context.Context, c *column, d deployment) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	body, err := d.Get(ctx, 0, "/settings")
	if err != nil {
		return err
	}
	var settings map[string]string
	if err := json.Unmarshal(body, &settings); err != nil {
		return fmt.Errorf("parse settings: %w", err)
	}
	if _, known := settings[signaturesSetting]; !known && c.name == olderColumn {
		r.olderSigns = true
		return nil
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, d.Admins[0]+"/settings/"+signaturesSetting, strings.NewReader("off"))
	if err != nil {
		return err
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return fmt.Errorf("set %s: %w", signaturesSetting, err)
	}
	body, err = io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return fmt.Errorf("set %s: %w", signaturesSetting, err)
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("set %s: %s: %s", signaturesSetting, response.Status, body)
	}
	return nil
}
