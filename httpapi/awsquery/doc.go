// Package awsquery implements the AWS Query protocol. Form parses requests and Writer builds XML responses.
package awsquery
