package servecmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
)

// printConfig writes the effective flags as JSON. Flags that can contain a password use their setting's display form.
func (c *ServeCommand) printConfig(w io.Writer, parsed *kong.Context) error {
	seed, err := c.seed()
	if err != nil {
		return err
	}
	texts := flagTexts(parsed)
	for _, setting := range seed.List() {
		switch {
		case setting.Value == "":
		case setting.Name == "lambda":
			texts[setting.Name] = strings.Split(setting.Value, ",")
		case setting.Name == "smtp" || setting.Name == "sns-proxy":
			texts[setting.Name] = setting.Value
		}
	}
	return cmdutil.WriteJSON(w, texts)
}

// flagTexts returns every flag that has a value, in the form used by a config file.
func flagTexts(parsed *kong.Context) map[string]any {
	texts := map[string]any{}
	for _, flag := range parsed.Selected().Flags {
		switch flag.Name {
		case "help", "json", "config", "print-config":
			continue
		}
		text := fmt.Sprint(flag.Target.Interface())
		switch {
		case flag.IsSlice() && flag.Target.Len() > 0:
			texts[flag.Name] = strings.Fields(strings.Trim(text, "[]"))
		case !flag.IsSlice() && text != "":
			texts[flag.Name] = text
		}
	}
	return texts
}
