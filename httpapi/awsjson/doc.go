// Package awsjson implements the AWS JSON 1.0 protocol. Document parses requests and Writer builds responses.
//
// The package has its own strict parser, for two reasons. A lenient parser would treat a lone surrogate or a bad escape
// as literal text, and so store a body that the client never sent. And the number of values in a request must be
// limited, so that a megabyte of brackets does not become a hundred megabytes of nodes.
//
// A lone surrogate is an error wherever it is read as text. Only Bytes passes it through, as invalid UTF-8, so that one
// such message does not fail its whole batch.
package awsjson
