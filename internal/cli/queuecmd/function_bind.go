package queuecmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

type functionEntry struct {
	adminclient.OneNode
	Name string `arg:"" help:"NAME or ACCOUNT/NAME, with an optional :QUALIFIER. The patterns * and ACCOUNT/* serve all created functions without their own entry."`
}

func (c *functionEntry) address() string {
	return adminclient.URL(c.Admin) + "/functions/" + url.PathEscape(c.Name)
}

type functionBind struct {
	functionEntry
	URL string `arg:"" help:"URL to send invocations to. In a pattern's URL, {name} and {account} stand for those of the function."`
}

func (c *functionBind) Run(out *cmdutil.Console) error {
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
	if err := adminclient.Call(out.Ctx, http.MethodDelete, c.address(), nil, adminclient.SettingTimeout, &struct{}{}); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out.Stdout, "The lambda setting now has no entry %s.\n", c.Name)
	return err
}
