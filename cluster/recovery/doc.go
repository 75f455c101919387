// Package recovery judges the data folders that are left of a cluster which has lost its
// majority: whether one of them is the right one to go on from, and what it may lack. It
// touches no file: store.Survey reads the folders, and store.ForceNew changes the chosen one.
//
// Folders are ordered as raft orders candidates, by the term of the last entry and then by
// its index. So the newest has every committed entry that any of them has, and the newest of
// a majority has all that was ever acknowledged. Its whole log is kept, since a follower
// learns of a commit only after the client does.
package recovery
