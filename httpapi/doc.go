// Package httpapi implements the API port: its listeners, connections and TLS, the health checks, and the responses to
// unreadable requests.
//
//	s, err := httpapi.New(node, httpapi.Config{...})
//	err = s.Serve(listener) // until Shutdown
//
// It passes AWS API calls to internal/httpapi/awsapi, which serves the services in Config.Services. Packages awsjson
// and awsquery implement the wire protocols, and package words holds the error texts.
package httpapi
