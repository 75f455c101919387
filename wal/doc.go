// Package wal is a node's storage layer. It holds the Raft log, the term and vote, snapshots and message bodies. It
// deals in bytes and Raft, and knows nothing about queues.
//
//	Log        raft.LogStore         DIR/wal/        tidwall/wal behind a strict wrapper
//	Stable     raft.StableStore      DIR/stable.db   raft-boltdb; its file lock is the node's lock
//	Snapshots  raft.SnapshotStore    DIR/snapshots/  one directory per snapshot
//	Segments   raftfsm.Bodies        DIR/segments/   bodies in files, each covering a range of body numbers
//	Bodies     raftfsm.Bodies                        bodies in memory, for a node without a disk
//	Verify, Scan                                     read-only inspection
//
// The comment on [Log] explains the write and fsync path, and the comment on [Segments] explains how a snapshot moves
// bodies to disk.
//
// # Raft log format
//
// DIR/wal/FORMAT contains the line "holdfast raft log, format 1", or 2 if the log is encrypted. The file is durable
// before the first record is written, and is rewritten only with a new directory. If it is missing, a directory with
// records is rejected (ErrFormat), and an empty directory is treated as new.
//
// A log segment is a file in DIR/wal, named after the index of its first record in 20 digits. It holds consecutive
// length-prefixed records. A new segment begins once the file reaches 4 MiB. Integers are little-endian.
//
//	+---------+----------+-------+------+------+------------+--------+---------+----------+------------+------+------+
//	| length  | xxhash64 | index | term | type | appendedAt | extLen | dataLen | position | extensions | data | 0xED |
//	| uvarint |    8     |   8   |  8   |  1   |     8      |   4    |    4    |    4     |            |      |  1   |
//	+---------+----------+-------+------+------+------------+--------+---------+----------+------------+------+------+
//	           \_ of all following fields       \_ ns since 1970, 0: none
//
// length counts all following fields, so it is at least 46, and zero bytes never parse as a record. position is the
// number of earlier records in the same StoreLogs batch. The last record may be followed by zero-fill, which is written
// 1 MiB at a time and never beyond 4 MiB of the file. Both shutdown and startup remove the zeros.
//
// # Why a crash loses no acknowledged entry
//
//  1. StoreLogs returns after syncing the segment, and the directory if a segment was created. A segment is synced
//     before the next one is created, so only the last segment can hold unsynced bytes. OpenLog syncs that segment
//     before reading it, because Raft treats everything in the log as durable, and a process may be killed before its
//     sync. StartStore returns before the sync and reports the result later, but blocks other writes until then. Either
//     way, at most one batch is unsynced.
//  2. A crash leaves a prefix of the unsynced bytes, or a file in which unwritten sectors read as zeros. OpenLog
//     truncates the last segment at the first bad record only if the damage fits that pattern. First, the record must
//     be cut off by the end of the file, contain an all-zero sector, end in zeros, or be intact with its length prefix
//     in a zeroed sector. Second, a fully written header must agree with the length and the index. Third, no intact
//     record of a later batch may follow. Any other damage is ErrCorrupt, and nothing is changed.
//  3. The file is truncated and synced before the engine opens it, so the engine sees only verified records. The
//     checksum and index of a record are verified again whenever it is read from disk.
//  4. After a failed write, sync or truncation, the file's state is unknown and the page cache may differ from the
//     disk. The log rejects all further operations and calls Fatal. An fsync is never retried.
//  5. At the front, DeleteRange unlinks whole segments, oldest first, and syncs the directory after each, so a crash
//     leaves no gap. At the back, it writes and syncs the shortened segment as a TEMP file, renames that to an END
//     file, removes the segments it replaces, and gives it its final name. The directory is synced after each of the
//     last three steps, and OpenLog completes an interrupted sequence. (START files are the equivalent for the front;
//     older engines leave them.)
//  6. A reset happens when all entries are deleted, or an entry leaves a gap after a snapshot. It builds and syncs
//     DIR/wal.new with one empty segment, renames DIR/wal to DIR/wal.old, and renames DIR/wal.new to DIR/wal, syncing
//     DIR after each step. OpenLog rolls forward if DIR/wal is missing, and back otherwise. If DIR/wal cannot be
//     renamed (a lower overlay layer or a mount point), an empty RESET file in it replaces all segments, as an END file
//     replaces some.
//
// # A vote is one record
//
// Raft writes a vote in two steps: the term, then the candidate. Stable holds the term in memory and writes both
// together, so a crash cannot leave a new term with an old candidate. Every value has a checksum over its key and
// bytes. The key "format" is written first, and a store with a term but no format is rejected.
//
// # Snapshots
//
//	DIR/snapshots/<term>-<index>-<unique>/state.bin     the state that the FSM wrote
//	DIR/snapshots/<term>-<index>-<unique>/meta.json     size and xxhash64 of the state, Raft metadata, own xxhash64
//	DIR/snapshots/<term>-<index>-<unique>/bodies.json   manifest: the list of segments; its xxhash64 is in meta.json
//
// The manifest exists only if the bodies are in Segments. The directory has the suffix .tmp until everything is synced
// and it is renamed. state.bin is written and synced in pieces of 1 MiB, so that it does not delay the log. If the
// newest snapshot is damaged, the node does not start.
//
// # Body segments
//
//	DIR/segments/<first number>-<serial>.seg
//
//	magic 8 · frames · pages · first number of each page, 8 each · footer
//
//	frame    number 8 · length 4 · xxhash64 of both and the body 8 · body
//	page     xxhash64 of the rest 8 · first number 8 · offset of its frame 8 ·
//	         64 × (number minus the first 4 · end of the frame, relative to that offset 4)
//	footer   first number 8 · limit 8 · count 8 · end of the frames 8 ·
//	         xxhash64 of the first numbers of the pages 8 · xxhash64 of the footer 8 · magic 8
//
// Integers are little-endian, and body numbers ascend. The manifest holds the footer's checksum. Startup reads only the
// footers and the first number of each page, which is 8 bytes per 64 bodies. Reading a body takes one page (usually
// cached) and one frame, and verifies both.
//
// # Why a crash loses no body
//
//  1. A body stays in the Raft log until a durable snapshot either contains it or no longer refers to it.
//  2. A snapshot becomes durable when its directory is renamed and the parent directory is synced. Before that, its
//     segments, their directory entries, its state, its manifest and its metadata have been synced, in this order.
//  3. A segment is immutable. It is removed only when the current segment list, the retained snapshot, open snapshot
//     readers and a snapshot in progress no longer refer to it, so the newest durable snapshot always has all of its
//     segments. If the final sync fails, the snapshot may or may not be durable, and its segments are kept until the
//     next start.
//  4. Startup removes the files that no snapshot lists.
//
// # Body stream
//
//	+--------+--------+----------+-------+       +---------+---+----------+-------+
//	| number | length | xxhash64 | bytes |  ...  | 2^64-1  | 8 | xxhash64 | count |
//	|   8    |   4    |    8     |       |       |    8    | 4 |    8     |   8   |
//	+--------+--------+----------+-------+       +---------+---+----------+-------+
//
// The checksum covers number, length and bytes. Numbers ascend.
//
// # Snapshot transfer to another node
//
//	magic 8 · size of the state 8 · xxhash64 of the state 8 · state · stream of the bodies of all segments
//
// The total size is known before any byte is read, because Raft requires it. The receiver's sink writes its own
// segments. A body with a wrong checksum is stored as it arrived, still damaged. Any other corruption rejects the whole
// snapshot.
//
// # Encryption
//
// With a Key, the layouts stay the same, but the parts below are ciphertext. Their lengths and checksums are those of
// the ciphertext. Package internal/lib/encryption defines items, which are 28 bytes longer than their plaintext, and
// streams.
//
//	part                        stored as  purpose          number  also bound to
//	data of a record            item       "log"            index   term, type, 0
//	its extensions, if any      item       "log"            index   term, type, 1
//	body in a frame             item       "bodies"         number
//	state.bin                   stream     "state <id>"
//	"encrypted" in meta.json    item       "snapshot meta"  index   xxhash64 of state.bin
//
// The field "encrypted" holds the size and the xxhash64 of the plaintext state, 8 bytes each. A meta.json with this
// field has format 2, and the segments in its manifest are encrypted. The streams that leave this package are never
// encrypted.
package wal
