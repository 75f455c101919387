package main

import (
	"cmp"
	"os"
	"strings"

	"holdfast.internal/export/importer"
	"holdfast.internal/jepsen"
)

// programFlags say which programs the nodes of the harness run.
type programFlags struct {
	Binary      string `type:"existingfile" placeholder:"FILE" help:"The holdfast program to test (this one)."`
	UpgradeFrom string `type:"existingfile" placeholder:"FILE" help:"An older holdfast program, for rolling upgrades."`
}

// targetFlags say what the harness tests.
type targetFlags struct {
	programFlags
	Endpoint  []string `placeholder:"URL" help:"API ports of a cluster that exists, or its balancer. No nodes are started then."`
	Region    string   `placeholder:"NAME" help:"Region to sign for (AWS_REGION, or us-east-1)."`
	AccessKey string   `placeholder:"ID" help:"Key to sign with (AWS_ACCESS_KEY_ID)."`
	SecretKey string   `placeholder:"SECRET" help:"Its secret (AWS_SECRET_ACCESS_KEY, which other users of the machine cannot see)."`
}

func (f *targetFlags) target() (jepsen.Target, error) {
	t := jepsen.Target{Binary: f.Binary, UpgradeFrom: f.UpgradeFrom}
	if len(f.Endpoint) == 0 {
		return t, nil
	}
	for _, text := range f.Endpoint {
		if strings.Contains(text, "@") {
			return t, usageError("--endpoint is written into reports, so it takes no password; see --access-key")
		}
		endpoint, err := importer.ParseEndpoint(text)
		if err != nil {
			return t, usageError("--endpoint %w", err)
		}
		t.Endpoints = append(t.Endpoints, strings.TrimRight(endpoint, "/"))
	}
	t.Region = cmp.Or(f.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	t.AccessKey = cmp.Or(f.AccessKey, os.Getenv("AWS_ACCESS_KEY_ID"))
	t.SecretKey = cmp.Or(f.SecretKey, os.Getenv("AWS_SECRET_ACCESS_KEY"))
	if f.AccessKey == "" { // a token belongs to the key beside it
		t.SessionToken = os.Getenv("AWS_SESSION_TOKEN")
	}
	return t, nil
}

// targetWords are the flags that name a target again, without its keys.
func targetWords(t jepsen.Target) string {
	var words strings.Builder
	for _, flag := range []struct{ name, value string }{
		{"binary", t.Binary}, {"upgrade-from", t.UpgradeFrom}, {"endpoint", strings.Join(t.Endpoints, ",")}, {"region", t.Region},
	} {
		if flag.value != "" {
			words.WriteString(" --" + flag.name + " " + shellQuote(flag.value))
		}
	}
	return words.String()
}
