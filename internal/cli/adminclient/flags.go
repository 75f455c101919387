package adminclient

import "net/url"

// OneNode is embedded in commands that talk to one running node.
type OneNode struct {
	Admin string `default:"http://127.0.0.1:4567" placeholder:"URL" help:"URL of a node's admin port, or a comma-separated list to try in order (default: ${default})."`
}

// StaleFlag is embedded in commands that read the state of one running node.
type StaleFlag struct {
	Stale bool `help:"Read the node's local state even if the node is not ready. The result may be stale."`
}

// Query returns the query string of a read request, including "?". With --stale it first adds stale=true to values.
func (f StaleFlag) Query(values url.Values) string {
	if f.Stale {
		values.Set("stale", "true")
	}
	if len(values) == 0 {
		return ""
	}
	return "?" + values.Encode()
}
