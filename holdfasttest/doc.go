// Package holdfasttest starts a private broker for a Go test:
//
//	broker := holdfasttest.Start(t)
//	client := sqs.NewFromConfig(broker.Config)
//
// It runs holdfast serve --ephemeral as a separate process, so tests do not compile the broker.
// It uses the binary that HOLDFAST_BIN names, or else holdfast in PATH.
package holdfasttest
