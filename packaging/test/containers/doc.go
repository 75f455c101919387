// Package containers tests the Helm chart and the Compose file without a container engine. Each container is simulated
// by a process with the arguments, environment and files of its specification. The process has its own loopback address
// and host name, in namespaces that the test creates.
//
// The short tests render the chart. With HOLDFAST_LONG, Helm installs it into a real API server with the real
// controllers, and the test replaces only the kubelet.
package containers
