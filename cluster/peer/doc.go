// Package peer implements the single TCP port on which the nodes of a cluster communicate. It carries Raft traffic,
// requests between nodes, and cluster bootstrap.
//
// A connection starts with TLS, unless that is disabled, followed by a handshake: a hello and its response. Only then
// is it handed to Raft or used for request frames:
//
//	hello    magic "HFPP" · format 2 · kind · group · len,cluster · len,from · len,to · len16,position
//	response magic "HFPP" · format 2 · verdict · len,cluster · len,name · len16,position
//	frame    length of the payload u32 · type · method · id u64 · payload
//
// Numbers are little-endian, and len is one byte. Kind is 1 for Raft, 2 for requests and 3 for bootstrap. A hello is
// rejected if it names a different cluster or node than the one it reached or, with TLS, a sender that the certificate
// does not name. The dialer checks the response in the same way. Bytes from an unknown client or another cluster's node
// therefore never reach Raft or a handler. Each new connection uses the current certificate files.
//
// Between members, a Gate makes the final decision, based on the positions that both sides send. A format 1 hello has
// no position, and is rejected with a message that its sender can display.
//
// Requests are pipelined: all calls to a node share one connection, responses arrive in any order, and queued frames
// are sent in one write. Pings have a separate connection, so that other frames cannot delay them. A call is canceled
// on the remote side by a cancel frame when its context ends, and implicitly when its connection breaks.
package peer
