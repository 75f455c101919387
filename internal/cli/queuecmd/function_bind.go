package queuecmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

type functionEntry struct {
	adminclient.OneNode
	Name string `arg:"" help:"NAME, ACCOUNT/NAME or ARN, with an optional :QUALIFIER. The patterns * and ACCOUNT/* serve all created functions without their own entry."`
}

func (c *functionEntry) address() string {
	return adminclient.URL(c.Admin) + "/functions/" + url.PathEscape(c.Name)
}

// resolveARN replaces an ARN with the name of its entry. That omits the cluster's own account, because ACCOUNT/NAME would
// be a second entry, and hide NAME.
func (c *functionEntry) resolveARN(out *cmdutil.Console) error {
	a, isARN := arns.Parse(c.Name)
	name, isFunction := strings.CutPrefix(a.Resource, "function:")
	if !isARN || !isFunction {
		return nil
	}
	own, err := adminclient.AccountOr(out, c.Admin, "", adminclient.StaleFlag{Stale: true})
	c.Name = strings.TrimPrefix(a.Account+"/"+name, own+"/")
	return err
}

type functionBind struct {
	functionEntry
	URL string `arg:"" help:"URL to send invocations to. In a pattern's URL, {name} and {account} stand for those of the function."`
}

func (c *functionBind) Run(out *cmdutil.Console) error {
	if err := c.resolveARN(out); err != nil {
		return err
	}
	body, err := json.Marshal(lambdaadmin.FunctionURL{URL: c.URL})
	if err != nil {
		return err
	}
	if err := adminclient.Call(out.Ctx, http.MethodPost, c.address()+"/bind", bytes.NewReader(body), adminclient.SettingTimeout, &struct{}{}); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out.Stdout, "Bound %s.\n", c.Name)
	return err
}

type functionUnbind struct{ functionEntry }

func (c *functionUnbind) Run(out *cmdutil.Console) error {
	if err := c.resolveARN(out); err != nil {
		return err
	}
	if err := adminclient.Call(out.Ctx, http.MethodDelete, c.address(), nil, adminclient.SettingTimeout, &struct{}{}); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out.Stdout, "The lambda setting now has no entry %s.\n", c.Name)
	return err
}
