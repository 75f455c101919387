// Package adminclient sends requests to the admin port of a node, with credentials, TLS and failover.
package adminclient
