package main

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strings"
)

const noLicense = `No license is given for Holdfast: its owner has not chosen one, and keeps all rights.
The licenses of the third-party software that it contains are in THIRD_PARTY_NOTICES.
`

// license is Holdfast's own license, as opposed to those of its dependencies.
type license struct {
	text file
	spdx string // SPDX identifier, for the rpm and image metadata
}

var spdxLine = regexp.MustCompile(`SPDX-License-Identifier:(.+)`)

func readLicense(path string) (license, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return license{regular([]byte(noLicense)), "NONE"}, nil
	} else if err != nil {
		return license{}, err
	}
	if match := spdxLine.FindSubmatch(text); match != nil {
		return license{regular(text), strings.TrimSpace(string(match[1]))}, nil
	}
	return license{regular(text), "LicenseRef-Holdfast"}, nil
}

// legalFiles returns the license and third-party notices that must accompany the binary.
func (r *release) legalFiles(p binaryFile) tree {
	return tree{"LICENSE": r.license.text, "THIRD_PARTY_NOTICES": p.notices}
}
