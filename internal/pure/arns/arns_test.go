package arns

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPartitionsMatchTheSDK(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/aws/aws-sdk-go-v2").Output()
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "internal/endpoints/awsrulesfn/partitions.json"))
	if err != nil {
		t.Fatal(err)
	}
	var sdk struct {
		Partitions []struct {
			ID      Partition
			Outputs struct{ DNSSuffix, DualStackDNSSuffix string }
			Regions map[string]any
		}
	}
	if err := json.Unmarshal(data, &sdk); err != nil || len(sdk.Partitions) != len(partitions) {
		t.Fatalf("got %d partitions in the SDK, %v; want %d", len(sdk.Partitions), err, len(partitions))
	}
	for _, p := range sdk.Partitions {
		if p.ID.Domain() != p.Outputs.DNSSuffix || p.Regions[p.ID.GlobalRegion()] == nil {
			t.Errorf("%s: got %+v, want the domain %s and one of its regions", p.ID, p.ID.row(), p.Outputs.DNSSuffix)
		}
		for region := range p.Regions {
			if got := PartitionOfRegion(region); got != p.ID && !strings.HasSuffix(region, "-global") {
				t.Errorf("%s: got partition %s, want %s", region, got, p.ID)
			}
			for _, domain := range []string{p.Outputs.DNSSuffix, p.Outputs.DualStackDNSSuffix} {
				if host := "sqs." + region + "." + domain; !IsAWSHost(host) || IsAWSHost(host+".example") {
					t.Errorf("%s: want it to be a host of AWS, and not with another suffix", host)
				}
			}
		}
	}
	if got := PartitionOfRegion("local"); got != Default {
		t.Errorf("unknown region: got partition %s, want %s", got, Default)
	}
}

func TestNormalize(t *testing.T) {
	for text, want := range map[string]string{
		"arn:aws:sqs:cn-north-1:1:q": "arn:aws-cn:sqs:cn-north-1:1:q",
		"https://example.com:443/":   "https://example.com:443/",
		"arn:aws":                    "arn:aws",
		"":                           "",
	} {
		if got := Partition("aws-cn").Normalize(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
