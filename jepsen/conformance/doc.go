// Package conformance runs the SQS and SNS conformance cases against a running broker and compares its responses with
// those of AWS. It is a black-box test: it speaks HTTP and imports no package of the product.
//
// A case is a script that calls actions with the members of the AWS API model. Each SQS script runs in both AWS JSON
// and AWS Query: [wire] encodes the members in either protocol and decodes both kinds of response into the same tree.
// README.md maps cases to tests.
//
//	go test ./jepsen/conformance              builds the binary and starts it
//	go test ./jepsen/conformance -long        with the cases that take a minute
//	HOLDFAST_ENDPOINT=http://127.0.0.1:4566 go test ./jepsen/conformance
package conformance
