// Package datacmd has the commands for data directories, backups and exports: wal, recover, snapshot, export and import.
package datacmd
