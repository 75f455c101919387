// Package hosts starts the binary the way the world does: from an image with data
// in it, on a shared folder, behind nohup, with little memory or few descriptors.
//
// It has tests only (`make hosts`). Each runs in a process of its own, whose mount
// and network namespaces end with it, if it mounts anything or needs addresses. That
// needs root, so most of them run in make test-all; a test that cannot run says why.
// HOLDFAST_BIN names a binary to test in place of a fresh build.
package hosts
