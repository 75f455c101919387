package main

import (
	"bytes"
	"context"
	"encoding/pem"
	"fmt"
	"io/fs"
	"os"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// imageUser is the conventional non-root UID of distroless images.
const imageUser = 65532

const casNotice = `/etc/ssl/certs/ca-certificates.crt holds the root certificates of Mozilla's NSS, as the
module golang.org/x/crypto/x509roots/fallback publishes them. They are under the Mozilla
Public License 2.0, whose text is in THIRD_PARTY_NOTICES.
`

// packImages adds to dist an image archive per architecture, a multi-platform OCI layout, and the Compose file.
func (r *release) packImages(_ context.Context, dist tree) error {
	name, reference := "holdfast-"+r.version+"-image", "holdfast:"+r.tag()
	var images []ociImage
	for _, p := range r.binaries["linux"] {
		layer, err := r.imageFiles(p).tar(r.time)
		if err != nil {
			return err
		}
		image := newOCIImage(p.architecture, layer, r.imageConfig(), r.time)
		images = append(images, image)
		archive, err := image.archive(reference).tar(r.time)
		if err != nil {
			return err
		}
		dist[name+"-"+p.architecture+".tar"] = regular(archive)
	}
	dist.add(name, multiPlatformLayout(images, reference))

	compose, err := os.ReadFile("packaging/compose.yaml")
	dist["compose.yaml"] = regular(bytes.ReplaceAll(compose, []byte("holdfast:latest"), []byte(reference)))
	return err
}

func (r *release) imageFiles(p binaryFile) tree {
	files := tree{
		"usr/bin/holdfast": p.binary,
		"var/lib/holdfast": {mode: fs.ModeDir | 0o700, owner: imageUser},
		"tmp":              {mode: fs.ModeDir | fs.ModeSticky | 0o777}, // needed by `holdfast serve --ephemeral`
		"etc/group":        regular(fmt.Appendf(nil, "root:x:0:\nholdfast:x:%d:\n", imageUser)),
		"etc/passwd": regular(fmt.Appendf(nil,
			"root:x:0:0::/:/sbin/nologin\nholdfast:x:%[1]d:%[1]d::/var/lib/holdfast:/sbin/nologin\n", imageUser)),
		"etc/ssl/certs/ca-certificates.crt": regular(cas()),
		docDir + "CERTIFICATES_NOTICE":      regular([]byte(casNotice)),
	}
	files.add(docDir, r.legalFiles(p))
	return files
}

// cas returns Mozilla's root CA certificates as PEM. It omits roots with constraints, which PEM cannot express.
func cas() []byte {
	var text []byte
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}

func (r *release) imageConfig() object {
	return object{
		"User":         fmt.Sprintf("%[1]d:%[1]d", imageUser),
		"Entrypoint":   []string{"/usr/bin/holdfast"},
		"Cmd":          []string{"serve"},
		"Env":          []string{"PATH=/usr/bin", "HOLDFAST_DATA=/var/lib/holdfast", "HOLDFAST_LISTEN=0.0.0.0:4566"},
		"Volumes":      object{"/var/lib/holdfast": object{}},
		"ExposedPorts": object{"4566/tcp": object{}, "4567/tcp": object{}, "4568/tcp": object{}},
		"StopSignal":   "SIGTERM",
		"Healthcheck": object{
			"Test":        []string{"CMD", "/usr/bin/holdfast", "status", "--ready"},
			"Interval":    5 * time.Second,
			"StartPeriod": 30 * time.Minute, // allows for replaying a long log; ends at the first successful check
		},
		"Labels": object{
			"org.opencontainers.image.title":    "Holdfast",
			"org.opencontainers.image.version":  r.version,
			"org.opencontainers.image.revision": r.revision,
			"org.opencontainers.image.source":   "https://holdfast.internal",
			"org.opencontainers.image.licenses": r.license.spdx,
		},
	}
}
