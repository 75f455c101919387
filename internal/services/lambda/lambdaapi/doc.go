// Package lambdaapi serves the part of AWS Lambda's REST-JSON API that manages event source mappings.
// Holdfast does not host functions: a function is a name and a URL in the lambda setting.
package lambdaapi
