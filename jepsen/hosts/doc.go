// Package hosts tests the binary in the environments that users run it in: from an image that contains data, on a
// shared directory, under nohup, and with little memory or few file descriptors.
//
// It contains only tests (`make hosts`). A test that mounts anything or needs addresses runs in its own process, with
// mount and network namespaces that disappear when it exits. That needs root, so most of the tests run in `make
// test-all`; a skipped test gives its reason. Set HOLDFAST_BIN to test an existing binary instead of a fresh build.
package hosts
