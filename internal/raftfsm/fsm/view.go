package fsm

// View is the part of raftfsm.View that a service needs to read its state. The state, and any
// iterator over it, is valid only as long as the view is.
type View interface {
	State(service string) State
}

// StateOf returns the state of a service, or an empty one if the service is not registered.
func StateOf[S State](v View, service string, empty func() S) S {
	if s, ok := v.State(service).(S); ok {
		return s
	}
	return empty()
}
