// Package console serves the web console on the admin port, using html/template, a style sheet and scripts, all
// embedded. Pages, including confirmations, work without the scripts.
//
// The package has no direct access to the node. A page (pages.go) calls the routes of package admin in process, as the
// signed-in user (request.go). So authentication, authorization and audit logging are shared with the admin API, and
// whatever a page shows or does is also available from the command line. The forms that create and edit resources
// (form.go) call AWS actions the same way (aws.go).
//
// A page passes a view to render (view.go). A script polls the same URL for the view's live values; the HTML
// attributes that drive it are listed in static/console.js. All links are relative, because a proxy may have stripped a
// path prefix.
//
// New is the entry point: it puts the console in front of an admin.Port. docs/console.md is the operator's guide.
package console
