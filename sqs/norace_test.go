//go:build !race

package sqs_test

const defaultModelCommands = 250_000

const underRace = false
