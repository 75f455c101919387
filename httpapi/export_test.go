package httpapi

import (
	"maps"
	"slices"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/httpapi/awsapi"
)

// Handle serves one request without a connection.
func (s *Server) Handle(ctx *fasthttp.RequestCtx) { s.handle(ctx).Release() }

// Leased returns the total size of the memory leases held by requests and responses.
func (s *Server) Leased() int { return s.api.Leased() }

// ActionsOf returns the sorted names of all actions of a built-in service.
func ActionsOf(name string) []string {
	services := Config{}.withDefaults().Services
	i := slices.IndexFunc(services, func(s *awsapi.Service) bool { return s.Name == name })
	return slices.Sorted(maps.Keys(services[i].Actions))
}
