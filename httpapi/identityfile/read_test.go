package identityfile_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/internal/testutil/testenv"
)

func TestParseRefusesAMemberTwice(t *testing.T) {
	for account, want := range map[string]string{
		`"users":[{"name":"a","attach":["AdministratorAccess"]}],"Users":[{"name":"b"}]`: `line 2: duplicate field "users"`,
		`"users":[{"name":"a","inline":{"p":{},"p":{}}}]`:                                `line 2: "p" is already defined on line 2`,
		`"users":[{"name":"a"},{"name":"b"}],"policies":{"p":{"k":1,"K":2}}`:             "<nil>",
	} {
		if _, err := identityfile.Parse([]byte("{\"accounts\":[\n{" + account + "}]}")); fmt.Sprint(err) != want {
			t.Errorf("%s: got %v, want %s", account, err, want)
		}
	}
}

func inUTF16(text string) string {
	encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	return encoded
}

func TestReadAsEditorsSaveItAndPeopleTypeIt(t *testing.T) {
	const want = `{"accounts":[{"id":"000000000012","quotas":{"max_queues":3,"max_topics":0,"max_rate":0},` +
		`"policies":{"p":{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sqs:*","Resource":"*"}]}},` +
		`"users":[{"name":"007","tags":{"cost":"1.50"},"keys":[{"id":"key","active":false,"secret":"hunter2"}]}]}]}`
	const typed = `# the shop
accounts:
  - id: 000000000012
    quotas: {max_queues: 3}
    policies:
      p: {Version: 2012-10-17, Statement: [{<<: {Resource: "*"}, Effect: Allow, Action: sqs:*}]}
    users:
      - name: 007
        tags: {cost: 1.50}
        keys: [{id: key, active: False, secret_file: secret}]
`
	directory := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(directory, "secret"), []byte(inUTF16("hunter2\r\n")), 0o600))
	for _, text := range []string{want, inUTF16(want), "# note\n" + want, strings.ReplaceAll(want, "]", ",]"), typed, inUTF16(typed)} {
		file, err := identityfile.Read([]byte(text), directory)
		if got, _ := json.Marshal(file); err != nil || string(got) != want {
			t.Errorf("%q: got %s, %v", text, got, err)
		}
	}
}

func TestReadKeepsWhatJSONAllows(t *testing.T) {
	const document = `{"Statement": {"Sid": "\u0041", "Effect": "Allow", "Action": "sqs:*", "Resource": "*"}}`
	file, err := identityfile.Read([]byte(`{"Accounts":[{"ID":"111111111111","name":"b`+"\xfc"+`ro","users":null,"policies":{"p":`+document+`}}]}`), "")
	if err != nil || string(file.Accounts[0].Policies["p"]) != document {
		t.Errorf("got %+v, %v", file, err)
	}
}

func TestReadNamesTheLineAndCause(t *testing.T) {
	for line, want := range map[string]string{
		"name: “shop”":                               "curly quotes",
		"user: []":                                   `unknown field "user"; valid fields are id, name,`,
		"ID: 222222222222":                           `duplicate field "id"`,
		"users: [{keys: [{secret: *hunter2}]}]":      "put quotes around a value that starts with *",
		"users: [{keys: [{secret hunter2: x}]}]":     `unknown field "secret ..."`,
		"name: shop\n    active false":               "continues on the next line",
		"policies: {p: {Condition: }}":               "a value is missing",
		"policies: {p: {Condition: {IpAddress: ~}}}": "a value is missing",
		"policies: {p: {Resource: &r a\n    b}}":     "continues on the next line",
		"users: [{keys: [{active: }]}]":              "active: expected true or false",
		"name: >-\n    shop\n    active: false":      "continues on the next line",
		"policies: {p: '{\"Statement\": '}":          "a string of valid JSON",
		"users: app":                                 "users: expected a list",
		"users: [app]":                               "an item of users: expected a mapping",
		"name: !Ref Shop":                            "YAML tags are not supported",
		"name: [a]":                                  "name: expected a single value",
		"quotas: {max_rate: 1,000}":                  "ends a value",
		"quotas: {max_rate: many}":                   "max_rate: expected an integer",
		"policies: {p: {}}":                          `policy "p": malformed`,
		"policies: {p: {Resource: *}}":               "starts with * needs quotes",
		"users: [{name: a}, {name: A}]":              "defined more than once",
		"users: [{keys: [{active: hunter2}]}]":       "active: expected true or false",
		"users: [{keys: [{secret:hunter2}]}]":        "put a space after its colon",
		"users: [{keys: [{secret_file: no}]}]":       "key 1: cannot read secret_file",
		"users: [{name: a, keys: [{id: a/b}]}]":      "an access key ID must",
	} {
		_, err := identityfile.Read([]byte("accounts:\n- id: 111111111111\n  "+line+"\n"), t.TempDir())
		if got := fmt.Sprint(err); !strings.HasPrefix(got, "line 3: ") || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: got %s, want line 3 and %q", line, got, want)
		}
	}
}

func TestReadRejectsResourcesThatYAMLJoins(t *testing.T) {
	const start = "accounts:\n- id: 111111111111\n  policies:\n    p:\n      Statement:\n        Effect: Deny\n        Action: sqs:*\n"
	for resources, line := range map[string]int{"\n- arn:a\n  arn:b": 9, "&r\narn:a\narn:b": 8, "|\narn:a": 8, ">-\narn:a\narn:b": 8, "!!str arn:a\narn:b": 8, "arn:a" + strings.Repeat(" ", 30) + "\narn:b": 8} {
		_, err := identityfile.Read([]byte(start+"        Resource: "+strings.ReplaceAll(resources, "\n", "\n          ")+"\n"), "")
		if want := fmt.Sprintf("line %d: the value continues on the next line", line); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", resources, err, want)
		}
	}
}

func TestReadAcceptsAWrappedTagAndAnchoredValues(t *testing.T) {
	file, err := identityfile.Read([]byte("accounts:\n- id: 111111111111\n  name: &n # comment\n    shop\n  users:\n  - name: *n\n    tags:\n      note: long\n        text\n"), "")
	if err != nil || file.Accounts[0].Users[0].Name != "shop" || file.Accounts[0].Users[0].Tags["note"] != "long text" {
		t.Errorf("got %+v, %v", file, err)
	}
}

func TestSecretInTheWrongFieldIsNotPrinted(t *testing.T) {
	for _, field := range []string{"secret_env", "secret_file"} {
		text := `accounts: [{id: "000000000012", users: [{name: a, keys: [{id: k, ` + field + `: hunter2}]}]}]`
		if _, err := identityfile.Read([]byte(text), t.TempDir()); err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), field) {
			t.Errorf("got %v, want an error that names %s and not its value", err, field)
		}
	}
}
