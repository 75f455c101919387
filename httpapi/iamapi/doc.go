// Package iamapi implements the part of the AWS IAM API that manages users, roles, access keys and policies.
//
// An action reads identities that are at least as recent as its request, and writes with a single iam.Update. It
// accesses a user, role or policy only through functions that authorize the caller first, and its Update is rejected if the
// data on which that authorization was based has since changed.
//
// HTTP, signatures and the authorization decision itself are handled by package awsapi.
package iamapi
