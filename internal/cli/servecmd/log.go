package servecmd

import (
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/mattn/go-isatty"

	"holdfast.internal/internal/lib/redact"
)

// newLogger logs to w: text when format says so or, format being empty, when w
// is a terminal; JSON otherwise. Durations are texts such as "1.5s" in both.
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

// spellDuration gives a duration its unit, which JSON would leave out.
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
			text = fmt.Sprint(err) // which survives a nil pointer
		}
	default:
	}
	if redacted := redact.URLs(text); redacted != text {
		a.Value = slog.StringValue(redacted)
	}
	return a
}
