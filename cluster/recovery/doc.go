// Package recovery evaluates the surviving data directories of a cluster that has lost its majority: whether the chosen
// directory is the right one to recover from, and what data it may lack. It does no I/O: store.Survey reads the
// directories, and store.ForceNew changes the chosen one.
//
// Directories are ordered as Raft orders candidates, by the term and then the index of the last entry. The newest
// therefore has every committed entry that any of them has, and the newest of a majority has every acknowledged write.
// Its whole log is kept, because a follower learns of a commit only after the client does.
package recovery
