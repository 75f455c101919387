package console

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
)

const (
	// reloadMark is the query parameter that marks a page as having reloaded itself to make the browser send the
	// session cookie.
	reloadMark = "reloaded=1"
	// maxHops limits the redirects that retry a sign-in code on another node. Browsers follow at most 20 redirects.
	maxHops       = 16
	maxSignInForm = 16 << 10
)

// signedIn wraps a page's handler with authentication.
func signedIn(serve func(*request) error) func(*request) error {
	return func(v *request) (err error) {
		v.session, err = v.server.Port.Enter(v.httpRequest, v.ticket())
		here, reloaded := v.here()
		posted := v.httpRequest.Method == http.MethodPost
		stranger := statusOf(err) == http.StatusUnauthorized && !posted && !v.polled()
		switch {
		case stranger && v.ticket() == "" && !reloaded:
			return v.reload(withParameter(here, reloadMark))
		case stranger:
			return v.redirect("/sign-in?next=" + url.QueryEscape(here))
		case err != nil:
			return err
		case posted:
			if err := v.parseForm(maxForm); err != nil {
				return err
			}
		case reloaded:
			return v.redirect(here)
		}
		v.banner = v.awaitChange()
		return serve(v)
	}
}

// here returns the page's path and query without reloadMark, and reports whether reloadMark was present.
func (v *request) here() (path string, reloaded bool) {
	query, reloaded := strings.CutSuffix("&"+v.httpRequest.URL.RawQuery, "&"+reloadMark)
	if query = strings.TrimPrefix(query, "&"); query == "" {
		return v.path(), reloaded
	}
	return v.path() + "?" + query, reloaded
}

// reload navigates to path from a page of the console itself, so that the browser sends the session cookie. Browsers
// omit a SameSite=Strict cookie for a link from another site and for every redirect that follows it.
func (v *request) reload(path string) error {
	v.w.Header().Set("Refresh", "0; url="+relative(v.depth(), path))
	return v.render(view{Template: "reload.html", Title: "Loading", Data: path})
}

// cookie builds the session cookie. Its name includes the cluster ID, because cookies are not scoped by port.
func (v *request) cookie(ticket string, maxAge int) *http.Cookie {
	approach := v.server.Port.Approach(v.httpRequest)
	name := fmt.Sprintf("holdfast-%.8s", approach.ClusterID)
	if approach.TLS {
		name = "__Host-" + name
	}
	return &http.Cookie{Name: name, Value: ticket, Path: "/", MaxAge: maxAge, HttpOnly: true, Secure: approach.TLS, SameSite: http.SameSiteStrictMode}
}

func (v *request) ticket() string {
	if cookie, err := v.httpRequest.Cookie(v.cookie("", 0).Name); err == nil {
		return cookie.Value
	}
	return ""
}

// signInForm is the template data for signin.html.
type signInForm struct {
	Next, KeyID, Problem string
	Private              bool
	Admin                string // address of the admin port, for the CLI command on the page
}

func signInPage(v *request) error {
	if code := v.httpRequest.FormValue("code"); code != "" && v.httpRequest.Method == http.MethodGet {
		return v.redeem(code)
	}
	_, err := v.server.Port.Enter(v.httpRequest, "")
	switch statusOf(err) {
	case http.StatusOK: // authentication is not required
		return v.redirect(v.afterSignIn())
	case http.StatusUnauthorized:
		return v.showSignIn(nil)
	}
	return err
}

// redeem signs in with the code in a link from `holdfast console`. A code is valid only on the node that issued it, so
// behind a load balancer the browser is redirected, on a new connection each time, until it reaches that node.
func (v *request) redeem(code string) error {
	ticket, err := v.server.Port.Redeem(v.httpRequest, code)
	if errors.Is(err, admin.ErrOtherNode) {
		if hop, _ := strconv.Atoi(v.httpRequest.FormValue("hop")); hop < maxHops {
			v.w.Header().Set("Connection", "close")
			return v.redirect("/sign-in?" + url.Values{"code": {code}, "next": {v.afterSignIn()}, "hop": {strconv.Itoa(hop + 1)}}.Encode())
		}
		err = refusef(http.StatusUnauthorized, "%v", err)
	}
	return v.finishSignIn(ticket, err)
}

func signIn(v *request) error {
	if err := v.parseForm(maxSignInForm); err != nil {
		return err
	}
	form := v.httpRequest.PostForm
	return v.finishSignIn(v.server.Port.SignIn(v.httpRequest, strings.TrimSpace(form.Get("key")), strings.TrimSpace(form.Get("secret"))))
}

func (v *request) finishSignIn(ticket string, err error) error {
	if err != nil {
		return v.showSignIn(err)
	}
	http.SetCookie(v.w, v.cookie(ticket, int(admin.TicketLife.Seconds())))
	return v.redirect(v.afterSignIn())
}

func (v *request) showSignIn(problem error) error {
	form := signInForm{
		Next: v.afterSignIn(), KeyID: v.httpRequest.PostForm.Get("key"), Private: v.server.Port.Approach(v.httpRequest).Private, Admin: v.adminArgument(),
	}
	if problem != nil {
		form.Problem = problem.Error()
	}
	return v.render(view{Template: "signin.html", Title: "Sign in", Status: statusOf(problem), Data: form})
}

// afterSignIn returns the page to open after sign-in: ?next= if it is within the console, and otherwise the overview.
func (v *request) afterSignIn() string {
	u, err := url.Parse(v.httpRequest.FormValue("next"))
	if err != nil || u.Host != "" || !strings.HasPrefix(u.Path, "/") || slices.Contains(strings.Split(u.Path, "/"), "..") {
		return "/"
	}
	return u.RequestURI()
}

// signOut clears the session cookie. It does not validate the ticket, so it works without a leader. It still checks the
// origin, so another site cannot trigger it.
func signOut(v *request) error {
	if _, err := v.server.Port.Enter(v.httpRequest, ""); err != nil && statusOf(err) != http.StatusUnauthorized {
		return err
	}
	http.SetCookie(v.w, v.cookie("", -1))
	return v.redirect("/sign-in")
}
