// Package clustercmd has the commands that operate a cluster: status, doctor, console, settings, member, drain and cert.
package clustercmd
