package services_test

import "holdfast.internal/internal/services"

// The contract tests, in the files contract_*_test.go, run for every entry of services.All. Each has
// a table with a row for every service, and fails for a service that has none.

// nameOf returns the service's key in the tables of the contract tests.
func nameOf(s services.Service) string {
	if s.State != nil {
		return s.State.Name
	}
	return s.API.Name
}
