// Package queuecmd has the commands queue, topic and apply.
package queuecmd
