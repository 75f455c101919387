// Package lambdaapi serves the part of AWS Lambda's REST-JSON API that manages event source mappings. Holdfast does not
// host functions: a function is a name and a URL in the lambda setting.
//
// The package has no test files. The tests of internal/services cover it, mainly lambda_api_test.go.
package lambdaapi
