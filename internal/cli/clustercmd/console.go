package clustercmd

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// ConsoleCommand is the command holdfast console.
type ConsoleCommand struct {
	cmdutil.JSONFlag
	adminclient.OneNode
}

// Run prints only the sign-in link, so that the output can be passed to a browser. The link uses the admin address that
// the command used, not the console-url setting, which may not lead to the node that issued the code.
func (c *ConsoleCommand) Run(out *cmdutil.Console) error {
	var response admin.SignInCode
	err := adminclient.Call(out.Ctx, http.MethodPost, adminclient.URL(c.Admin)+"/sign-in-codes", nil, adminclient.ReadTimeout, &response)
	if adminclient.HasStatus(err, http.StatusNotFound) {
		return errors.New("no console found: check that --admin is an admin port and that the node runs a version with a console")
	}
	if err != nil {
		return err
	}
	link := adminclient.WithoutUser(adminclient.CurrentAdmin(out.Ctx, c.Admin)) + "/console/"
	if response.Code != "" {
		link += "sign-in?code=" + url.QueryEscape(response.Code)
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, map[string]string{"url": link})
	}
	_, err = fmt.Fprintln(out.Stdout, link)
	return err
}
