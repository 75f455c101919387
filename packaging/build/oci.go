package main

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Media types of the OCI Image Format Specification 1.1.
const (
	indexType    = "application/vnd.oci.image.index.v1+json"
	manifestType = "application/vnd.oci.image.manifest.v1+json"
	configType   = "application/vnd.oci.image.config.v1+json"
	layerType    = "application/vnd.oci.image.layer.v1.tar+gzip"
)

// object is a JSON object. encoding/json sorts its keys, so the output is reproducible.
type object map[string]any

// descriptor is an OCI content descriptor, which refers to a blob.
type descriptor struct {
	MediaType   string `json:"mediaType"`
	Digest      string `json:"digest"`
	Size        int    `json:"size"`
	Platform    object `json:"platform,omitempty"`
	Annotations object `json:"annotations,omitempty"`
}

func (d descriptor) path() string { return "blobs/" + strings.Replace(d.Digest, ":", "/", 1) }

// ociImage is a container image with a single layer.
type ociImage struct {
	blobs                   tree
	layer, config, manifest descriptor
}

func newOCIImage(architecture string, layer []byte, config object, created time.Time) ociImage {
	image := ociImage{blobs: tree{}}
	image.layer = addBlob(image.blobs, layerType, compress(layer, gzip.DefaultCompression))
	image.config = addBlob(image.blobs, configType, mustMarshal(object{
		"architecture": architecture, "os": "linux", "created": created, "config": config,
		"rootfs":  object{"type": "layers", "diff_ids": []string{digest(layer)}},
		"history": []object{{"created": created, "created_by": "make packages"}},
	}))
	image.manifest = addBlob(image.blobs, manifestType, mustMarshal(object{
		"schemaVersion": 2, "mediaType": manifestType, "config": image.config, "layers": []descriptor{image.layer},
	}))
	image.manifest.Platform = object{"architecture": architecture, "os": "linux"}
	return image
}

// archive returns the image in the format of `docker save`: an OCI layout, plus Docker's legacy manifest.json.
func (i ociImage) archive(reference string) tree {
	files := layout(i.blobs, i.manifest, reference)
	files["manifest.json"] = regular(mustMarshal([]object{{
		"Config": i.config.path(), "Layers": []string{i.layer.path()}, "RepoTags": []string{reference},
	}}))
	return files
}

// multiPlatformLayout returns an OCI layout in which one reference names the images of all architectures.
func multiPlatformLayout(images []ociImage, reference string) tree {
	blobs := tree{}
	var manifests []descriptor
	for _, image := range images {
		blobs.add(".", image.blobs)
		manifests = append(manifests, image.manifest)
	}
	root := addBlob(blobs, indexType, index(manifests...))
	return layout(blobs, root, reference)
}

func layout(blobs tree, root descriptor, reference string) tree {
	_, tag, _ := strings.Cut(reference, ":")
	root.Annotations = object{
		"org.opencontainers.image.ref.name": tag,
		"io.containerd.image.name":          "docker.io/library/" + reference, // the full name that container engines expand a short name to
	}
	files := tree{"oci-layout": regular([]byte(`{"imageLayoutVersion":"1.0.0"}`)), "index.json": regular(index(root))}
	files.add(".", blobs)
	return files
}

func index(manifests ...descriptor) []byte {
	return mustMarshal(object{"schemaVersion": 2, "mediaType": indexType, "manifests": manifests})
}

func addBlob(blobs tree, mediaType string, data []byte) descriptor {
	d := descriptor{MediaType: mediaType, Digest: digest(data), Size: len(data)}
	blobs[d.path()] = regular(data)
	return d
}

func digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func mustMarshal(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}
