//go:build linux

package containers

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

const (
	chart  = "../../chart"
	secure = "rootKeySecret=holdfast-root,peerTLS.secretName=holdfast-peer"
)

// object is a YAML or JSON document, or a value within it.
type object struct{ value any }

// at returns the value at a space-separated path of keys and indexes. A missing value is nil.
func (o object) at(path string) object {
	for key := range strings.FieldsSeq(path) {
		if i, err := strconv.Atoi(key); err == nil && i < len(o.list()) {
			o = o.list()[i]
		} else {
			fields, _ := o.value.(map[string]any)
			o = object{fields[key]}
		}
	}
	return o
}

func (o object) text(path string) string {
	if value := o.at(path).value; value != nil {
		return fmt.Sprint(value)
	}
	return ""
}

func (o object) list() (list []object) {
	values, _ := o.value.([]any)
	for _, value := range values {
		list = append(list, object{value})
	}
	return list
}

func (o object) texts() (texts []string) {
	for _, item := range o.list() {
		texts = append(texts, item.text(""))
	}
	return texts
}

func (o object) fields() map[string]string {
	values, _ := o.value.(map[string]any)
	fields := map[string]string{}
	for key := range values {
		fields[key] = o.text(key)
	}
	return fields
}

// objects holds Kubernetes objects, keyed by KIND/NAME.
type objects map[string]object

func helm(t *testing.T, args ...string) (string, error) {
	testenv.RequireAll(t)
	command := exec.CommandContext(t.Context(), tool.Path(t, "helm"), args...)
	command.Env = []string{"HOME=" + t.TempDir()}
	output, err := command.CombinedOutput()
	return string(output), err
}

func render(t *testing.T, values string, flags ...string) objects {
	t.Helper()
	return renderAs(t, "holdfast", values, flags...)
}

func renderAs(t *testing.T, release, values string, flags ...string) objects {
	t.Helper()
	output, err := helm(t, append([]string{"template", release, chart, "--set", values}, flags...)...)
	if err != nil {
		t.Fatalf("%s: %v\n%s", values, err, output)
	}
	all := objects{}
	for decoder := yaml.NewDecoder(strings.NewReader(output)); ; {
		var o object
		err := decoder.Decode(&o.value)
		if errors.Is(err, io.EOF) {
			return all
		}
		testenv.Must(t, err)
		all[o.text("kind")+"/"+o.text("metadata name")] = o
	}
}
