package cli

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func writeConfig(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "holdfast.yaml")
	clitest.WriteFile(t, path, text)
	return path
}

// expectFlag checks the effective value of a serve flag, given the command-line arguments.
func expectFlag(t *testing.T, name, want string, args ...string) {
	t.Helper()
	var flags map[string]any
	if err := json.Unmarshal([]byte(printConfig(t, args...)), &flags); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(flags[name]); got != want {
		t.Errorf("%q: got %s %q, want %q", args, name, got, want)
	}
}

func encodeUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func TestConfigFileAsEditorsSaveIt(t *testing.T) {
	want := printConfig(t, "--data", "/srv/büro", "--account", "000000000012", "--insecure", "--trusted-proxy", "10.0.0.0/8,::1/128")
	for format, text := range map[string]string{
		"YAML": "data: /srv/büro\naccount: 000000000012 # ours\ninsecure: TRUE\ntrusted-proxy:\n  - 10.0.0.0/8\n  - '::1/128'\n",
		"JSON": "{\n\t\"data\": \"/srv/büro\",\n\t\"account\": \"000000000012\",\n\t\"insecure\": true,\n\t\"trusted-proxy\": [\"10.0.0.0/8\", \"::1/128\"]\n}\n",
	} {
		for name, saved := range map[string]string{
			"BOM":               "\ufeff" + text,
			"CRLF":              strings.ReplaceAll(text, "\n", "\r\n"),
			"CR":                strings.ReplaceAll(text, "\n", "\r"),
			"trailing blanks":   strings.ReplaceAll(text, "\n", "  \n"),
			"empty lines":       strings.ReplaceAll(text, "\n", "\n\n"),
			"no final line end": strings.TrimSpace(text),
			"document markers":  "---\n" + text + "---\n",
			"UTF-16LE":          encodeUTF16(binary.LittleEndian, "\ufeff"+text),
			"UTF-16BE":          encodeUTF16(binary.BigEndian, "\ufeff"+text),
		} {
			if got := command(t, 0, "serve", "--print-config", "--config", writeConfig(t, saved)); got != want {
				t.Errorf("%s, %s: got %s, want %s", format, name, got, want)
			}
		}
	}
}

func TestConfigFileRejectionsNameFileAndLine(t *testing.T) {
	for line, reason := range map[string]string{
		"memory: 1,5g":                "expected a size",
		"memory: 512":                 "must be at least 64MiB",
		"memory:":                     "key memory",
		"purge-wait: 1 30":            "expected a duration",
		"purge-wait: 2h":              "key purge-wait",
		"inflight-limit: 120.000":     "expected a whole number",
		"inflight-limit: 1.2E+05":     "expected a whole number",
		"insecure: WAHR":              "expected true or false",
		"log-level: loud":             "key log-level",
		"account: 12":                 "12 digits",
		"region: “eu-west-1”":         "key region",
		"sns-allow: everybody":        "key sns-allow",
		"listen: 4566":                "HOST:PORT",
		"tls-key: key.pem":            "key tls-key",
		"cluster:\n  - n1":            "key cluster",
		"Purge_Wait: 3":               `did you mean "purge-wait"`,
		"region:\u00a0eu\nmemory: 1g": "line 2 has a no-break space",
		"// ours\nmemory: 1g":         "line 2 has a comment",
		"```":                         "line 2 has a Markdown code fence",
		"listen: [::1]:4566":          "line 2 has an IPv6 address",
		"region: *eu":                 "unknown anchor",
		"purge-wait: 1.5E+00":         "expected a duration",
		"purge-wait: NaN":             "expected a duration",
		"purge-wait: null":            "expected a duration",
		"log-level:":                  "key log-level",
		"node: n2":                    "already defined",
		"\tregion: eu":                "tab",
		"data: b\xfcro":               "save the file as UTF-8",
		"d\x00a\x00":                  "save the file as UTF-8",
		`data: "C:\data"`:             "escape",
	} {
		for _, lineEnd := range []string{"\n", "\r\n", "\r"} {
			path := writeConfig(t, "node: n1"+lineEnd+line+lineEnd)
			testenv.Contains(t, command(t, cmdutil.ExitUsage, "serve", "--print-config", "--config", path), path, "line 2", reason)
		}
	}
	for text, reason := range map[string]string{"a: b: c": "mapping values", "memory=1g": "expected NAME: VALUE"} {
		path := writeConfig(t, text)
		testenv.Contains(t, command(t, cmdutil.ExitUsage, "serve", "--print-config", "--config", path), path, "line 1", reason)
	}
}

func TestConfigFileIsNotBlamedForAFlag(t *testing.T) {
	path := writeConfig(t, "memory: 1GiB")
	if got := command(t, cmdutil.ExitUsage, "serve", "--print-config", "--config", path, "--memory", "1"); strings.Contains(got, path) {
		t.Errorf("got %q, want no word of the file", got)
	}
}

func TestConfigFileWithASecondDocument(t *testing.T) {
	t.Parallel()
	path := writeConfig(t, "node: first\n---\nnode: second\n")
	expectFlag(t, "node", "first", "--config", path)
	testenv.Contains(t, serve(t, t.TempDir(), "--config", path).log.String(), path, "line 3", "key node", "first YAML document")

	path = writeConfig(t, "node: first\n---\na: b: c\n")
	testenv.Contains(t, command(t, 0, "serve", "--print-config", "--config", path), path, "line 3", `"node":"first"`)
}

func TestConfigFileKeywordsIgnoreCase(t *testing.T) {
	file := writeConfig(t, "console: OFF\nlog-level: Debug\n")
	expectFlag(t, "console", "off", "--config", file)
	expectFlag(t, "log-level", "debug", "--config", file)
}

func TestConfigFileWarnsAboutAMisreadValue(t *testing.T) {
	testenv.Contains(t, command(t, 0, "serve", "--print-config", "--config", writeConfig(t, "\ndata: disk #2")), "line 2", "starts a comment")
	testenv.Contains(t, command(t, cmdutil.ExitUsage, "serve", "--print-config", "--config", writeConfig(t, "“data”: x")), "line 1: the curly quotes")
}

func TestConfigFileIsEmpty(t *testing.T) {
	for _, text := range []string{"", "# nothing\n", "---\n", "{}"} {
		testenv.Contains(t, command(t, 0, "serve", "--print-config", "--config", writeConfig(t, text)), "config file contains no keys")
	}
}

func TestConfigFileServesOtherCommands(t *testing.T) {
	t.Setenv("HOLDFAST_CONFIG", writeConfig(t, "admin: 127.0.0.1:9"))
	parser, g := newTestParser(t)
	if _, err := parser.Parse([]string{"settings", "get"}); err != nil || g.Settings.Get.Admin != "127.0.0.1:9" {
		t.Errorf("got %q, %v, want the address in the file", g.Settings.Get.Admin, err)
	}
}

func TestDoubtfulPathsAreKeptWithAWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("~", 0o700); err != nil {
		t.Fatal(err)
	}
	for path, warning := range map[string]string{"$HOME/x": "variables and ~user are not", "~/x": "a directory named ~", "“x”": "space or quote", "x\u00a0": "space or quote"} {
		file := writeConfig(t, "data: "+path)
		expectFlag(t, "data", path, "--config", file)
		testenv.Contains(t, command(t, 0, "serve", "--print-config", "--config", file), warning, file, "line 1")
	}
}

func TestConfigFileWithEscapesAndAliases(t *testing.T) {
	expectFlag(t, "data", "/srv/x", "--config", writeConfig(t, `{"data":"\/srv\/x"}`))
	expectFlag(t, "delete-wait", "5s", "--config", writeConfig(t, "purge-wait: &a 5s\ndelete-wait: *a"))
}
