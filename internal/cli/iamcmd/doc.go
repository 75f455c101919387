// Package iamcmd has the commands account, user, key, policy, token and identities.
package iamcmd
