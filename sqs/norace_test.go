//go:build !race

package sqs_test

const underRace = false
