package services_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/iam"
)

func roleWorkload() workload {
	create := func(c *tenant, name string, largest bool) error {
		role, document := iam.CreateRole{Account: c.account, Role: name, Trust: trustsLambda}, `{"Statement":[{"Effect":"Allow","Action":"sqs:*","Resource":"*"}]}`
		if largest {
			role.Trust, document = role.Trust+strings.Repeat(" ", 16_000), document+strings.Repeat(" ", 65_000)
		}
		return c.do(iam.Update{Changes: []iam.Change{role, iam.PutRolePolicy{Account: c.account, Role: name, Policy: "p", Document: document}}})
	}
	return workload{
		exemption: "it accepts no work",
		definitions: definitions{kind: "roles", create: create, remove: func(c *tenant, name string) error {
			return c.do(iam.Update{Changes: []iam.Change{
				iam.DeleteRolePolicy{Account: c.account, Role: name, Policy: "p"}, iam.DeleteRole{Account: c.account, Role: name},
			}})
		}},
		small: func(c *tenant) { c.must(create(c, c.next(), false)) },
	}
}

// createFunction creates a function and, the first time, its role.
func (c *tenant) createFunction(name string, members object) error {
	if c.names["role"] == "" {
		c.must(roleWorkload().definitions.create(c, "execution", false))
		c.names["role"] = "arn:aws:iam::" + c.account + ":role/execution"
	}
	in := object{"FunctionName": name, "Role": c.names["role"], "Code": object{"ZipFile": "YWJj"}}
	maps.Copy(in, members)
	return errorOf(c.rest(http.MethodPost, functionsPath, in))
}

func functionWorkload() workload {
	create := func(c *tenant, name string, largest bool) error {
		if !largest {
			return c.createFunction(name, nil)
		}
		return c.createFunction(name, object{
			"Tags": maps.Collect(largestTags), "Environment": object{"Variables": object{"A": strings.Repeat("v", 4095)}},
			"ImageConfig": object{"Command": slices.Repeat([]string{strings.Repeat("c", 37)}, 1500)},
		})
	}
	mapped := mappingWorkload().flow
	return workload{
		exemption:  "functions hold no work, and match nothing",
		otherFlows: failureFlows(),
		definitions: definitions{kind: "functions", create: create, remove: func(c *tenant, name string) error {
			return errorOf(c.rest(http.MethodDelete, functionsPath+"/"+name, nil))
		}},
		flow: &flow{
			pending: mapped.pending, width: mapped.width, submit: mapped.submit,
			setUp: func(c *tenant) {
				c.must(create(c, "f", false))
				mapped.setUp(c)
			},
			change: func(c *tenant) int {
				c.must(errorOf(c.rest(http.MethodDelete, pathOfF, nil)))
				c.must(c.createFunction("f", object{"Timeout": 10 + c.random.IntN(10)}))
				c.must(errorOf(c.rest(http.MethodPut, concurrencyOfF, object{"ReservedConcurrentExecutions": 1 + c.random.IntN(3)})))
				return 0
			},
		},
		small: func(c *tenant) {
			name := c.next()
			c.must(create(c, name, false))
			grant := object{"StatementId": "s", "Action": "lambda:InvokeFunction", "Principal": "sns.amazonaws.com"}
			c.must(errorOf(c.rest(http.MethodPost, fmt.Sprint(functionsPath, "/", name, "/policy"), grant)))
		},
	}
}
