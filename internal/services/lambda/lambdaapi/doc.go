// Package lambdaapi serves the part of AWS Lambda's REST-JSON API that manages functions and event source mappings.
// Holdfast runs no code: a function is a URL in the lambda setting, to which CreateFunction adds a role, a policy and
// limits.
//
// The package has no test files. The tests of internal/services cover it, mainly lambda_api_test.go and
// function_api_test.go.
package lambdaapi
