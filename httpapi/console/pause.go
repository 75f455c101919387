package console

import (
	"net/http"
	"strconv"
	"time"

	"holdfast.internal/httpapi/admin"
)

// pauseDurations are the choices of pause.html, in seconds.
var pauseDurations = []choice{
	{"", "Until it is resumed"}, {"600", "10 minutes"}, {"3600", "1 hour"}, {"14400", "4 hours"}, {"86400", "1 day"},
}

// pauseButton returns a Resume button if the queue is paused, and a Pause button otherwise.
func (v *request) pauseButton(q queueRef, paused bool) action {
	label, path := "Pause…", q.Path("pause")
	if paused {
		label, path = "Resume…", q.Path("resume")
	}
	return action{Label: label, Path: path, Denied: v.may(http.MethodPost, path)}
}

func pausePage(v *request) error {
	c, err := v.prepare(http.MethodPost, v.queueRef().Path("pause"))
	if err != nil {
		return err
	}
	return v.renderWrite("pause.html", "Pause", struct {
		confirmation
		Durations []choice
	}{c, pauseDurations}, nil)
}

func resumePage(v *request) error {
	c, err := v.prepare(http.MethodPost, v.queueRef().Path("resume"))
	if err != nil {
		return err
	}
	return v.renderWrite("resume.html", "Resume", c, nil)
}

func submitPause(v *request) error {
	var pause admin.Pause
	if v.httpRequest.PostFormValue("seconds") != "" {
		seconds, err := v.positiveField("seconds")
		if err != nil {
			return err
		}
		pause.Seconds = new(int64(seconds))
	}
	return v.changePause("pause", pause, "paused")
}

func submitResume(v *request) error { return v.changePause("resume", nil, "resumed") }

// changePause pauses or resumes a queue. It sends no idempotency key or preconditions, which these routes do not
// accept: they only set an attribute, so repeating them is harmless.
func (v *request) changePause(route string, in any, kind string) error {
	header, err := v.call(http.MethodPost, v.queueRef().Path(route), in, nil)
	if err != nil {
		return err
	}
	return v.redirectToOutcome(outcome{Kind: kind, Index: header.Get(admin.IndexHeader)})
}

// pauseEnd formats the PausedUntil attribute as an RFC 3339 time, which the API also accepts.
func pauseEnd(value string) string {
	seconds, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return value
	}
	return utc(seconds * 1000).Format(time.RFC3339)
}
