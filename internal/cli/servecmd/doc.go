// Package servecmd implements holdfast serve: its flags and configuration files, and the wiring of a node.
package servecmd
