package manual_test

import "testing"

func TestBrowsersPage(t *testing.T) {
	p := open(t, "browsers.md")
	p.Run("--cors-origin")
	p.Server("n1").AwaitReady()
	contains(t, p.Run("curl"), "Access-Control-Allow-Origin: http://", "ListQueuesResponse")
	contains(t, p.Shell("curl -sS http://127.0.0.1:4566 -H 'Origin: null' -d Action=ListQueues"), "AccessDenied")
}
