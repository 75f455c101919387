package servecmd

import (
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/mattn/go-isatty"

	"holdfast.internal/internal/lib/redact"
)

// newLogger returns a logger that writes to w. It writes text if format is "text", or if format is empty and w is a
// terminal, and JSON otherwise. Both formats write durations as strings such as "1.5s".
func newLogger(w io.Writer, format, level string) (*slog.Logger, error) {
	var options slog.HandlerOptions
	var least slog.Level
	if err := least.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("log level: %w", err)
	}
	options.Level = least
	options.ReplaceAttr = func(groups []string, a slog.Attr) slog.Attr { return redactURLs(spellDuration(groups, a)) }
	if logsText(w, format) {
		return slog.New(slog.NewTextHandler(w, &options)), nil
	}
	return slog.New(slog.NewJSONHandler(w, &options)), nil
}

func logsText(w io.Writer, format string) bool {
	return format == "" && isTerminal(w) || format == "text"
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}

// spellDuration formats a duration attribute as a string with a unit. The JSON handler would write a bare number.
func spellDuration(_ []string, a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindDuration {
		a.Value = slog.StringValue(a.Value.Duration().String())
	}
	return a
}

// redactURLs removes credentials, paths and queries from the URLs in any text or error that is logged.
func redactURLs(a slog.Attr) slog.Attr {
	var text string
	switch a.Value.Kind() {
	case slog.KindString:
		text = a.Value.String()
	case slog.KindAny:
		if err, ok := a.Value.Any().(error); ok {
			text = fmt.Sprint(err) // unlike err.Error(), Sprint does not panic on a nil pointer
		}
	default:
	}
	if redacted := redact.URLs(text); redacted != text {
		a.Value = slog.StringValue(redacted)
	}
	return a
}
