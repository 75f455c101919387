package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"holdfast.internal/httpapi/admin"
)

type consoleCommand struct {
	jsonFlag
	oneNode
}

// Run prints nothing but the link, so that it can be handed to a browser. The link goes the way
// that the command went, not by console-url: that may not lead to the node which has the code.
func (c *consoleCommand) Run(out *console) error {
	var answer admin.SignInCode
	err := callAdmin(out.ctx, http.MethodPost, adminURL(c.Admin)+"/sign-in-codes", nil, lookTimeout, &answer)
	if isRefusal(err, http.StatusNotFound) {
		return errors.New("no console found: check that --admin is an admin port and that the node runs a version with a console")
	}
	if err != nil {
		return err
	}
	link := withoutUser(currentAdmin(out.ctx, c.Admin)) + "/console/"
	if answer.Code != "" {
		link += "sign-in?code=" + url.QueryEscape(answer.Code)
	}
	if c.JSON {
		return writeJSON(out.stdout, map[string]string{"url": link})
	}
	_, err = fmt.Fprintln(out.stdout, link)
	return err
}
