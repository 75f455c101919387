// Package httpapi is the API port: its listeners, connections and TLS, the health checks, and the
// responses to requests that cannot be read.
//
//	s, err := httpapi.New(node, httpapi.Config{...})
//	err = s.Serve(listener) // until Shutdown
//
// It hands the calls of the AWS API to internal/httpapi/awsapi, which serves the services of Config.Services.
// The protocols are in awsjson and awsquery, and the texts of errors in words.
package httpapi
