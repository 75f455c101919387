package lambdaapi

// unsupportedRoutes names the actions that Holdfast rejects, by route. The reasons say what to do instead.
var unsupportedRoutes = map[string]struct{ action, reason string }{
	"POST /2015-03-31/functions/*/invocations":                    {"Invoke", noInvoke},
	"POST /2014-11-13/functions/*/invoke-async":                   {"InvokeAsync", noInvoke},
	"POST /2021-11-15/functions/*/response-streaming-invocations": {"InvokeWithResponseStream", noInvoke},

	"POST /2015-03-31/functions/*/aliases":     {"CreateAlias", noAliases},
	"GET /2015-03-31/functions/*/aliases":      {"ListAliases", noAliases},
	"GET /2015-03-31/functions/*/aliases/*":    {"GetAlias", noAliases},
	"PUT /2015-03-31/functions/*/aliases/*":    {"UpdateAlias", noAliases},
	"DELETE /2015-03-31/functions/*/aliases/*": {"DeleteAlias", noAliases},

	"POST /2021-10-31/functions/*/url":   {"CreateFunctionUrlConfig", noInvoke},
	"GET /2021-10-31/functions/*/url":    {"GetFunctionUrlConfig", noInvoke},
	"PUT /2021-10-31/functions/*/url":    {"UpdateFunctionUrlConfig", noInvoke},
	"DELETE /2021-10-31/functions/*/url": {"DeleteFunctionUrlConfig", noInvoke},
	"GET /2021-10-31/functions/*/urls":   {"ListFunctionUrlConfigs", noInvoke},

	"GET /2018-10-31/layers":                          {"ListLayers", noCode},
	"POST /2018-10-31/layers/*/versions":              {"PublishLayerVersion", noCode},
	"GET /2018-10-31/layers/*/versions":               {"ListLayerVersions", noCode},
	"GET /2018-10-31/layers/*/versions/*":             {"GetLayerVersion", noCode},
	"DELETE /2018-10-31/layers/*/versions/*":          {"DeleteLayerVersion", noCode},
	"POST /2018-10-31/layers/*/versions/*/policy":     {"AddLayerVersionPermission", noCode},
	"GET /2018-10-31/layers/*/versions/*/policy":      {"GetLayerVersionPolicy", noCode},
	"DELETE /2018-10-31/layers/*/versions/*/policy/*": {"RemoveLayerVersionPermission", noCode},

	"POST /2020-04-22/code-signing-configs":                  {"CreateCodeSigningConfig", noCode},
	"PUT /2020-06-30/functions/*/code-signing-config":        {"PutFunctionCodeSigningConfig", noCode},
	"DELETE /2020-06-30/functions/*/code-signing-config":     {"DeleteFunctionCodeSigningConfig", noCode},
	"PUT /2019-09-30/functions/*/provisioned-concurrency":    {"PutProvisionedConcurrencyConfig", noCode},
	"GET /2019-09-30/functions/*/provisioned-concurrency":    {"GetProvisionedConcurrencyConfig", noCode},
	"DELETE /2019-09-30/functions/*/provisioned-concurrency": {"DeleteProvisionedConcurrencyConfig", noCode},
	"PUT /2024-08-31/functions/*/recursion-config":           {"PutFunctionRecursionConfig", noCode},
	"GET /2024-08-31/functions/*/recursion-config":           {"GetFunctionRecursionConfig", noCode},
	"PUT /2021-07-20/functions/*/runtime-management-config":  {"PutRuntimeManagementConfig", noCode},
	"GET /2021-07-20/functions/*/runtime-management-config":  {"GetRuntimeManagementConfig", noCode},
	"PUT /2025-11-30/functions/*/function-scaling-config":    {"PutFunctionScalingConfig", noCode},
	"GET /2025-11-30/functions/*/function-scaling-config":    {"GetFunctionScalingConfig", noCode},
	"POST /2025-11-30/capacity-providers":                    {"CreateCapacityProvider", noCode},
	"GET /2016-08-19/account-settings":                       {"GetAccountSettings", noCode},

	"POST /2019-09-25/functions/*/event-invoke-config":  {"UpdateFunctionEventInvokeConfig", "Use PutFunctionEventInvokeConfig."},
	"GET /2019-09-25/functions/*/event-invoke-config/*": {"ListFunctionEventInvokeConfigs", "Use GetFunctionEventInvokeConfig."},
}

const (
	noCode    = "It runs no code, and only calls the URLs that holdfast function bind has set."
	noInvoke  = "Send the event to a queue, topic or event bus, or call the handler directly."
	noAliases = "Use the function's own ARN, or give the qualifier a URL with holdfast function bind NAME:QUALIFIER URL."
)
