// Package install tests the output of `make packages` by following docs/install.md. See packaging/DESIGN.md.
package install
