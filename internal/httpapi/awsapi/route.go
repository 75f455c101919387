package awsapi

import (
	"github.com/valyala/fasthttp"

	"holdfast.internal/sigv4"
)

// Route is the service, format and action of a request, as far as its request line and headers determine them.
type Route struct {
	service *Service
	format  Format
	action  *Action // nil if the action is unknown or is named in the body
	claimed bool
}

// route picks the service by Service.Claim, then by X-Amz-Target. The default is the first service.
func (s *Server) route(h *fasthttp.RequestHeader) Route {
	for _, service := range s.config.Services {
		if service.Claim == nil {
			continue
		}
		if action, format := service.Claim(h); format != nil {
			return Route{service, format, action, true}
		}
	}
	route, target := Route{service: s.config.Services[0], format: formatOf(h)}, h.PeekCanonical(headerTarget)
	for _, service := range s.config.Services {
		if n := len(service.TargetPrefix); n > 0 && h.IsPost() && len(target) >= n && string(target[:n]) == service.TargetPrefix {
			route.service, route.action = service, service.Actions[string(target[n:])]
			break
		}
	}
	return route
}

// RouteUnparsed returns the service and the response format for a request whose body is not parsed.
func (s *Server) RouteUnparsed(h *fasthttp.RequestHeader) Route {
	route := s.route(h)
	if service := s.signedService(headerCredential(h)); !route.claimed && service != nil && service.ClaimsUnparsed {
		route.service = service
	}
	return route
}

// signedService returns the service that a credential's scope names, or nil.
func (s *Server) signedService(c sigv4.Credential) *Service {
	scope := c.Scope().Service
	for _, service := range s.config.Services {
		if string(scope) == service.Name {
			return service
		}
	}
	return nil
}

// Match is a set of reasons to route a Query request to a service. The service with the greatest Match gets the
// request. On a tie, the service listed first wins.
type Match uint8

// The reasons, from weakest to strongest. Likely and Certain are for Service.MatchQuery.
const (
	ByScope Match = 1 << iota // the request is signed for the service
	Likely
	ByAction  // the service has the request's Action
	ByVersion // the request's Version is the service's
	Certain
)

// queryService finds the service of a Query request.
func (r *Request) queryService() *Service {
	name, _ := r.In.Bytes("Action")
	version, _ := r.In.Bytes("Version")
	scope := r.credential.Scope().Service
	found, best := r.Config.Services[0], Match(0)
	for _, service := range r.Config.Services {
		if service.Version == "" {
			continue
		}
		m := ByScope.when(string(scope) == service.Name) | ByAction.when(service.Actions[string(name)] != nil) |
			ByVersion.when(string(version) == service.Version)
		if service.MatchQuery != nil {
			m = service.MatchQuery(r, m)
		}
		if m > best {
			found, best = service, m
		}
	}
	return found
}

func (m Match) when(holds bool) Match {
	if holds {
		return m
	}
	return 0
}

// QueryAction finds the action of a Query request in its service.
func QueryAction(r *Request) (*Action, error) {
	name, _ := r.In.Bytes("Action")
	if len(name) == 0 {
		return nil, &Error{Code: "MissingAction", Status: 400, Message: "The request must contain the parameter Action."}
	}
	if a := r.Service.Actions[string(name)]; a != nil {
		return a, nil
	}
	return nil, UnknownOperation.With("Could not find operation " + string(name) + " for version " + r.Service.Version)
}
