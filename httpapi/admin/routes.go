package admin

import (
	"net/http/pprof"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/httpapi/adminhttp"
)

func (s *server) nodeRoutes() []adminapi.Route {
	return []adminapi.Route{
		adminapi.NewRoute("GET /metrics", "GetMetrics", scrapers, s.Metrics.handler().ServeHTTP).In(adminhttp.Metrics),
		adminapi.NewRoute("GET /status", "GetStatus", monitors, s.getStatus).In(adminhttp.Control),
		adminapi.NewRoute("GET /cluster", "GetCluster", monitors, s.getCluster).In(adminhttp.Control),
		adminapi.NewRoute("GET /digest", "GetDigest", monitors, s.getDigest),
		adminapi.NewRoute("GET /trouble", "ListFindings", adminapi.Readers(adminapi.QueryAccount), s.getTrouble),
		adminapi.NewRoute("GET /flow", "GetFlowMap", adminapi.Readers(s.flowTarget), s.whenReady(s.getFlow)),
		adminapi.NewRoute("GET /history", "GetTotalHistory", adminapi.Readers(adminapi.QueryAccount), s.whenReady(s.getTotalHistory)),
		adminapi.NewRoute("GET /tasks", "ListRunningTasks", adminapi.Readers(ownAccount), s.whenReady(s.getRunningTasks)),
		adminapi.NewRoute("GET /caller", "GetCaller", anyCaller, s.whenReady(s.whenCurrent(s.getCaller))).In(adminhttp.Control),
		adminapi.NewRoute("POST /sign-in-codes", "CreateSignInCode", consoleUsers, s.postSignInCode),
		adminapi.NewRoute("POST /aws/{account}", "CallAPI", awsCallers, s.postAWS).In(adminhttp.Actions),
		adminapi.NewRoute("GET /members", "ListMembers", operatorOnly, s.getMembers).In(adminhttp.Control),
		adminapi.NewRoute("POST /members", "AddMember", operatorOnly, s.postMember(cluster.AddMember)),
		adminapi.NewRoute("POST /members/{name}/replace", "ReplaceMember", operatorOnly, s.postMember(cluster.ReplaceMember)),
		adminapi.NewRoute("POST /members/{name}/move", "MoveMember", operatorOnly, s.postMember(cluster.MoveMember)),
		adminapi.NewRoute("POST /members/{name}/promote", "PromoteMember", operatorOnly, s.promoteMember),
		adminapi.NewRoute("DELETE /members/{name}", "RemoveMember", operatorOnly, s.deleteMember),
		adminapi.NewRoute("POST /drain", "Drain", operatorOnly, s.postDrain),
		adminapi.NewRoute("GET /export", "Export", operatorReads, s.whenReady(s.getExport())).In(adminhttp.Streams),
		adminapi.NewRoute("POST /backup", "Backup", operatorReads, s.whenReady(s.postBackup)).In(adminhttp.Streams),
		adminapi.NewRoute("GET /settings", "GetSettings", operatorOnly, s.whenReady(s.getSettings)).In(adminhttp.Control),
		adminapi.NewRoute("GET /settings/access/effects", "GetAccessEffects", operatorOnly, s.getAccessEffects).In(adminhttp.Control),
		adminapi.NewRoute("PUT /settings/{name}", "SetSetting", operatorOnly, s.putSetting),
		adminapi.NewRoute("POST /settings/reseal", "Reseal", operatorOnly, s.postReseal),
		adminapi.NewRoute("GET /debug/pprof/", "GetProfile", operatorReads, pprof.Index),
		adminapi.NewRoute("GET /debug/pprof/cmdline", "GetCommandLine", operatorReads, pprof.Cmdline),
		adminapi.NewRoute("GET /debug/pprof/profile", "GetCPUProfile", operatorReads, pprof.Profile).In(adminhttp.Streams),
		adminapi.NewRoute("GET /debug/pprof/symbol", "GetSymbols", operatorReads, pprof.Symbol),
		adminapi.NewRoute("GET /debug/pprof/trace", "GetExecutionTrace", operatorReads, pprof.Trace).In(adminhttp.Streams),
	}
}

func (s *server) queueRoutes() []adminapi.Route {
	read, change := adminapi.Readers(pathQueue), adminapi.Admins(pathQueue)
	return []adminapi.Route{
		adminapi.NewRoute("GET /queues", "ListQueues", adminapi.Readers(adminapi.QueryAccount), s.whenReady(s.getQueues)),
		adminapi.NewRoute("GET /queues/{account}/{name}", "GetQueue", read, s.whenReady(s.getQueue)),
		adminapi.NewRoute("GET /queues/{account}/{name}/messages", "PeekMessages", bodyReaders, s.whenReady(s.getMessages)).In(adminhttp.Messages),
		adminapi.NewRoute("GET /queues/{account}/{name}/messages/{id}", "PeekMessage", bodyReaders, s.whenReady(s.getMessage)).In(adminhttp.Messages),
		adminapi.NewRoute("GET /queues/{account}/{name}/messages/{id}/body", "DownloadMessage", bodyReaders, s.whenReady(s.getMessageBody)).In(adminhttp.Messages),
		adminapi.NewRoute("GET /queues/{account}/{name}/metadata", "ListMessageMetadata", read, s.whenReady(s.listMetadata)).In(adminhttp.Messages),
		adminapi.NewRoute("GET /queues/{account}/{name}/metadata/{id}", "GetMessageMetadata", read, s.whenReady(s.getMetadata)).In(adminhttp.Messages),
		adminapi.NewRoute("GET /queues/{account}/{name}/tasks", "ListQueueTasks", read, s.whenReady(s.getQueueTasks)),
		adminapi.NewRoute("DELETE /queues/{account}/{name}/messages", "PurgeQueue", change, s.deleteMessages),
		adminapi.NewRoute("DELETE /queues/{account}/{name}/messages/{id}", "DeleteMessage", change, s.whenReady(s.deleteMessage)),
		adminapi.NewRoute("GET /queues/{account}/{name}/redrive", "ListQueueRedrives", read, s.getRedrive).In(adminhttp.Control),
		adminapi.NewRoute("POST /queues/{account}/{name}/redrive", "StartQueueRedrive", change, s.postRedrive),
		adminapi.NewRoute("DELETE /queues/{account}/{name}/redrive", "CancelQueueRedrive", change, s.deleteRedrive),
		adminapi.NewRoute("POST /queues/{account}/{name}/pause", "PauseQueue", change, s.withControls(s.postPause)),
		adminapi.NewRoute("POST /queues/{account}/{name}/resume", "ResumeQueue", change, s.withControls(s.postResume)),
		adminapi.NewRoute("GET /queues/{account}/{name}/parked", "ListParkedGroups", read, s.whenReady(s.getParked)),
		adminapi.NewRoute("POST /queues/{account}/{name}/park", "ParkGroup", change, s.withControls(s.postPark)),
		adminapi.NewRoute("POST /queues/{account}/{name}/unpark", "UnparkGroups", change, s.withControls(s.postUnpark)),
		adminapi.NewRoute("DELETE /queues/{account}/{name}", "DeleteQueue", adminapi.Admins(pathQueue, "sqs:DeleteQueue"), s.deleteQueue),
		adminapi.NewRoute("POST /queues/{account}/{name}/messages", "SendMessage", adminapi.Admins(pathQueue, "sqs:SendMessage"), s.postMessage),
		adminapi.NewRoute("GET /queues/{account}/{name}/origins", "ListQueueOrigins", read, s.whenReady(s.getOrigins)),
		adminapi.NewRoute("GET /queues/{account}/{name}/topics", "ListQueueTopics", read, s.whenReady(s.whenCurrent(s.getQueueTopics))),
		adminapi.NewRoute("GET /queues/{account}/{name}/tail", "TailQueue", tailReaders, s.whenReady(s.getTail)).In(adminhttp.Streams),
		adminapi.NewRoute("GET /queues/{account}/{name}/history", "GetQueueHistory", read, s.whenReady(s.getQueueHistory)),
		adminapi.NewRoute("GET /messages/{id}/trace", "TraceMessage", adminapi.Readers(ownAccount), s.whenReady(s.getTrace)).In(adminhttp.Control), // traces already run one at a time
	}
}

func (s *server) topicRoutes() []adminapi.Route {
	read, change := adminapi.Readers(s.pathSubscription), adminapi.Admins(s.pathSubscription)
	return []adminapi.Route{
		adminapi.NewRoute("GET /topics", "ListTopics", adminapi.Readers(adminapi.QueryAccount), s.whenReady(s.getTopics)),
		adminapi.NewRoute("GET /topics/{account}/{name}/subscriptions", "ListSubscriptions", adminapi.Readers(pathTopic), s.whenReady(s.getSubscriptions)),
		adminapi.NewRoute("GET /topics/{account}/{name}", "GetTopic", adminapi.Readers(pathTopic), s.whenReady(s.getTopic)),
		adminapi.NewRoute("GET /topics/{account}/{name}/history", "GetTopicHistory", adminapi.Readers(pathTopic), s.whenReady(s.getTopicHistory)),
		adminapi.NewRoute("POST /topics/{account}/{name}/match", "MatchMessage", dryRunReaders, s.whenReady(s.postMatch)).In(adminhttp.Lists),
		adminapi.NewRoute("POST /topics/{account}/{name}/messages", "Publish", publishers, s.whenReady(s.postPublish)),
		adminapi.NewRoute("GET /jobs", "ListJobs", adminapi.Readers(s.queryARN), s.whenReady(s.getJobs)),
		adminapi.NewRoute("POST /subscriptions/{arn}/jobs/{number}/retry", "RetryJob", change, s.ofSubscription(s.retryJob)),
		adminapi.NewRoute("DELETE /subscriptions/{arn}/jobs/{number}", "DropJob", change, s.ofSubscription(s.dropJob)),
		adminapi.NewRoute("POST /subscriptions/{arn}/retry", "RetryJobs", change, s.ofSubscription(s.retryJobs)),
		adminapi.NewRoute("POST /subscriptions/{arn}/pause", "PauseSubscription", change, s.ofSubscription(s.setPaused(true))),
		adminapi.NewRoute("POST /subscriptions/{arn}/resume", "ResumeSubscription", change, s.ofSubscription(s.setPaused(false))),
		adminapi.NewRoute("GET /subscriptions/{arn}/redrive", "GetSubscriptionRedrive", read, s.ofSubscription(s.getSubscriptionRedrive)),
		adminapi.NewRoute("POST /subscriptions/{arn}/redrive", "StartSubscriptionRedrive", change, s.ofSubscription(s.postSubscriptionRedrive)),
		adminapi.NewRoute("DELETE /subscriptions/{arn}/redrive", "CancelSubscriptionRedrive", change, s.ofSubscription(s.deleteSubscriptionRedrive)),
		adminapi.NewRoute("POST /subscriptions/resume", "ResumeSubscriptions", operatorOnly, s.whenReady(s.resumeAll)),
		adminapi.NewRoute("GET /signing-keys", "ListSigningCertificates", anyCaller, s.whenReady(s.getSigningCertificates)),
		adminapi.NewRoute("POST /signing-keys", "RotateSigningKey", operatorOnly, s.postSigningKey),
	}
}

func (s *server) identityRoutes() []adminapi.Route {
	read, change, with := identityReaders(pathAccount), adminapi.Admins(pathAccount), s.withIdentities
	return []adminapi.Route{
		adminapi.NewRoute("GET /accounts", "ListAccounts", identityReaders(ownAccount), with(s.getAccounts)),
		adminapi.NewRoute("POST /accounts", "CreateAccount", operatorOnly, with(s.postAccount)),
		adminapi.NewRoute("PATCH /accounts/{account}", "UpdateAccount", operatorOnly, with(s.patchAccount)),
		adminapi.NewRoute("DELETE /accounts/{account}", "DeleteAccount", operatorOnly, with(s.deleteAccount)),
		adminapi.NewRoute("GET /accounts/{account}/users", "ListUsers", read, with(s.getUsers)),
		adminapi.NewRoute("POST /accounts/{account}/users", "CreateUser", change, with(s.postUser)),
		adminapi.NewRoute("GET /accounts/{account}/users/{user}", "GetUser", read, with(s.getUser)),
		adminapi.NewRoute("DELETE /accounts/{account}/users/{user}", "DeleteUser", change, with(s.deleteUser)),
		adminapi.NewRoute("GET /accounts/{account}/users/{user}/keys", "ListAccessKeys", read, with(getKeys)),
		adminapi.NewRoute("POST /accounts/{account}/users/{user}/keys", "CreateAccessKey", change, with(s.postKey)),
		adminapi.NewRoute("PATCH /accounts/{account}/users/{user}/keys/{key}", "UpdateAccessKey", change, with(s.patchKey)),
		adminapi.NewRoute("DELETE /accounts/{account}/users/{user}/keys/{key}", "DeleteAccessKey", change, with(s.deleteKey)),
		adminapi.NewRoute("PUT /accounts/{account}/users/{user}/policies/{policy}", "AttachUserPolicy", change, with(s.attachPolicy)),
		adminapi.NewRoute("DELETE /accounts/{account}/users/{user}/policies/{policy}", "DetachUserPolicy", change, with(s.detachPolicy)),
		adminapi.NewRoute("GET /accounts/{account}/roles", "ListRoles", read, with(s.getRoles)),
		adminapi.NewRoute("GET /accounts/{account}/roles/{role}", "GetRole", read, with(s.getRole)),
		adminapi.NewRoute("DELETE /accounts/{account}/roles/{role}/sessions", "RevokeRoleSessions", change, with(s.revokeRoleSessions)),
		adminapi.NewRoute("GET /accounts/{account}/policies", "ListPolicies", read, with(s.getPolicies)),
		adminapi.NewRoute("GET /accounts/{account}/policies/{policy}", "GetPolicy", read, with(s.getPolicy)),
		adminapi.NewRoute("PUT /accounts/{account}/policies/{policy}", "PutPolicy", change, with(s.putPolicy)),
		adminapi.NewRoute("DELETE /accounts/{account}/policies/{policy}", "DeletePolicy", change, with(s.deletePolicy)),
		adminapi.NewRoute("POST /accounts/{account}/check", "CheckPolicy", read, with(s.postCheck)),
		adminapi.NewRoute("GET /accounts/{account}/oidc-providers", "ListOIDCProviders", read, with(s.getOIDCProviders)),
		adminapi.NewRoute("PUT /accounts/{account}/oidc-keys", "SetOIDCKeys", change, with(s.putOIDCKeys)),
		adminapi.NewRoute("DELETE /accounts/{account}/oidc-keys", "DeleteOIDCKeys", change, with(s.deleteOIDCKeys)),
		adminapi.NewRoute("GET /tokens", "ListTokens", operatorReads, with(getTokens)),
		adminapi.NewRoute("POST /tokens", "CreateToken", operatorOnly, with(s.postToken)),
		adminapi.NewRoute("DELETE /tokens/{id}", "DeleteToken", operatorOnly, with(s.deleteToken)),
		adminapi.NewRoute("GET /identities", "ExportIdentities", operatorReads, with(getIdentities)),
		adminapi.NewRoute("PUT /identities", "ApplyIdentities", operatorOnly, with(s.putIdentities)),
	}
}
