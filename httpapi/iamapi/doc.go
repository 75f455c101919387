// Package iamapi is the part of AWS's IAM API that manages users, access keys and policies.
//
// An action reads from identities that are at least as new as its request, and writes with one
// iam.Update. It gets at a user or a policy only through functions that ask for permission
// first, and its Update is refused if what that permission rested on has changed meanwhile.
//
// HTTP, signatures and the decision itself are the affair of internal/httpapi/awsapi.
package iamapi
