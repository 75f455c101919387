// Package eventcmd has the commands holdfast bus and holdfast schedule.
package eventcmd
