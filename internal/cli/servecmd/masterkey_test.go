package servecmd

import (
	"os"
	"testing"
)

func TestKeyFileThatIsNotRegularIsReadOnce(t *testing.T) {
	if f := (&serveFlags{MasterKeyFile: os.DevNull}); f.masterKeyReader() != nil {
		t.Error("a device would be read again")
	}
}
