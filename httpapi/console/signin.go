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
	// reloadMark in a query says that the page has reloaded itself to get its cookie.
	reloadMark = "reloaded=1"
	// maxHops is how often a code is tried again; browsers follow 20 redirects.
	maxHops       = 16
	maxSignInForm = 16 << 10
)

// signedIn puts the gate before a page.
func signedIn(serve func(*request) error) func(*request) error {
	return func(v *request) (err error) {
		v.session, err = v.server.Port.Enter(v.request, v.ticket())
		here, reloaded := v.here()
		posted := v.request.Method == http.MethodPost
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
		return serve(v)
	}
}

// here is the path of the page with its query, less the reloadMark.
func (v *request) here() (path string, reloaded bool) {
	query, reloaded := strings.CutSuffix("&"+v.request.URL.RawQuery, "&"+reloadMark)
	if query = strings.TrimPrefix(query, "&"); query == "" {
		return v.path(), reloaded
	}
	return v.path() + "?" + query, reloaded
}

// reload goes on to a path from a page of our own. A link on another site comes without a
// SameSite=Strict cookie, and so does every redirect that follows from it.
func (v *request) reload(path string) error {
	v.w.Header().Set("Refresh", "0; url="+relative(v.depth(), path))
	return v.render(view{Template: "reload.html", Title: "Loading", Data: path})
}

// cookie is named after the cluster, since cookies know no ports.
func (v *request) cookie(ticket string, maxAge int) *http.Cookie {
	approach := v.server.Port.Approach(v.request)
	name := fmt.Sprintf("holdfast-%.8s", approach.ClusterID)
	if approach.TLS {
		name = "__Host-" + name
	}
	return &http.Cookie{Name: name, Value: ticket, Path: "/", MaxAge: maxAge, HttpOnly: true, Secure: approach.TLS, SameSite: http.SameSiteStrictMode}
}

func (v *request) ticket() string {
	if cookie, err := v.request.Cookie(v.cookie("", 0).Name); err == nil {
		return cookie.Value
	}
	return ""
}

// signInForm is the dot of signin.html.
type signInForm struct {
	Next, KeyID, Problem string
	Private              bool
	Admin                string // the address of the port, for the command
}

func signInPage(v *request) error {
	if code := v.request.FormValue("code"); code != "" && v.request.Method == http.MethodGet {
		return v.redeem(code)
	}
	_, err := v.server.Port.Enter(v.request, "")
	switch statusOf(err) {
	case http.StatusOK: // nobody is asked
		return v.redirect(v.afterSignIn())
	case http.StatusUnauthorized:
		return v.showSignIn(nil)
	}
	return err
}

// redeem signs in by the link of `holdfast console`. A code is good only on the node that made it,
// so behind a balancer the browser comes again, on a new connection, until it meets that one.
func (v *request) redeem(code string) error {
	ticket, err := v.server.Port.Redeem(v.request, code)
	if errors.Is(err, admin.ErrOtherNode) {
		if hop, _ := strconv.Atoi(v.request.FormValue("hop")); hop < maxHops {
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
	form := v.request.PostForm
	return v.finishSignIn(v.server.Port.SignIn(v.request, strings.TrimSpace(form.Get("key")), strings.TrimSpace(form.Get("secret"))))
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
		Next: v.afterSignIn(), KeyID: v.request.PostForm.Get("key"), Private: v.server.Port.Approach(v.request).Private, Admin: v.adminArgument(),
	}
	if problem != nil {
		form.Problem = problem.Error()
	}
	return v.render(view{Template: "signin.html", Title: "Sign in", Status: statusOf(problem), Data: form})
}

// afterSignIn is where the link led, if that is within the console.
func (v *request) afterSignIn() string {
	u, err := url.Parse(v.request.FormValue("next"))
	if err != nil || u.Host != "" || !strings.HasPrefix(u.Path, "/") || slices.Contains(strings.Split(u.Path, "/"), "..") {
		return "/"
	}
	return u.RequestURI()
}

// signOut asks for no ticket, so it works without a leader. Another site cannot cause it.
func signOut(v *request) error {
	if _, err := v.server.Port.Enter(v.request, ""); err != nil && statusOf(err) != http.StatusUnauthorized {
		return err
	}
	http.SetCookie(v.w, v.cookie("", -1))
	return v.redirect("/sign-in")
}
