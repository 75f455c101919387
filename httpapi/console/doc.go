// Package console is the web pages of the admin port: html/template, a style sheet and one
// script, all embedded. Pages work without the script, confirmations included.
//
// The package never sees the node. A page (pages.go) runs routes of package admin within the
// process, as its visitor (visit.go). So there is one gate, one set of rules and one audit
// log, and whatever a page shows or does is there for the command line too.
//
// The forms that create and edit resources (form.go) call SQS and SNS actions the same way (aws.go).
//
// A page hands a view to render (view.go). The script polls the same URL for the view's live
// values; the attributes by which it finds its work are listed in static/console.js. All links
// are relative, since a proxy may have taken a prefix off the path.
//
// The face: New puts the console before an admin.Port. docs/console.md tells it for operators.
package console
