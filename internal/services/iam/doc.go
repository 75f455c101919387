// Package iam has no code. The IAM and STS services are in these places, because released packages cannot move:
//
//   - iam, at the top of the module: accounts, users, keys and tokens. Package policy evaluates policies.
//   - raftfsm (service_iam.go): its commands in the log.
//   - identityapi, here: the AWS APIs, whose IAM actions httpapi/iamapi implements.
//   - httpapi/admin (accounts.go, users.go, keys.go, policies.go, tokens.go): the admin routes.
package iam
