// Package layers has the test that keeps imports going down the layers of docs/architecture.md.
package layers
