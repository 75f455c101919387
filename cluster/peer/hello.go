package peer

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

const (
	magic       = "HFPP"
	helloFormat = 2
)

// kind is the purpose of a connection.
type kind byte

const (
	kindRaft kind = 1 + iota
	kindRequests
	kindBootstrap
)

// verdict is the result of a handshake: accepted, or the reason for the rejection.
type verdict byte

const (
	accepted verdict = iota
	refusedCluster
	refusedName
	refusedSender
	refusedKind
	refusedUnformed
	refusedFormat
	refusedPosition
	refusedSuperseded
)

func (v verdict) String() string {
	switch v {
	case accepted:
		return "accepted"
	case refusedCluster:
		return "the nodes belong to different clusters"
	case refusedName:
		return "a different node responded at this address"
	case refusedSender:
		return "the certificate does not match the sender's name"
	case refusedUnformed:
		return "one of the nodes has no cluster yet"
	case refusedFormat:
		return "the other node uses format 1, and this node uses format 2"
	case refusedPosition:
		return "the data directories of the two nodes are inconsistent"
	case refusedSuperseded:
		return "the cluster of the dialing node was superseded in a failover"
	case refusedKind:
		return "unknown connection type"
	}
	return fmt.Sprintf("unknown handshake result %d", byte(v))
}

// hello is the handshake message that the dialing node sends first.
type hello struct {
	kind     kind
	group    byte
	cluster  string // the sender's cluster ID; empty before bootstrap
	from     string
	to       string
	position string // summary of the sender's data; see Gate
}

// helloResponse is the accepting node's reply to a hello.
type helloResponse struct {
	verdict  verdict
	cluster  string
	name     string
	position string
}

func (h hello) encode() []byte {
	b := append([]byte(magic), helloFormat, byte(h.kind), h.group)
	for _, s := range []string{h.cluster, h.from, h.to} {
		b = appendString(b, s)
	}
	return appendPosition(b, h.position)
}

func (a helloResponse) encode() []byte {
	b := append([]byte(magic), helloFormat, byte(a.verdict))
	return appendPosition(appendString(appendString(b, a.cluster), a.name), a.position)
}

func appendPosition(b []byte, position string) []byte {
	return append(binary.LittleEndian.AppendUint16(b, uint16(len(position))), position...)
}

func readPosition(r io.Reader) (string, error) {
	var size uint16
	if err := binary.Read(r, binary.LittleEndian, &size); err != nil {
		return "", fmt.Errorf("read handshake: %w", err)
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(r, b); err != nil {
		return "", fmt.Errorf("read handshake: %w", err)
	}
	return string(b), nil
}

// who describes the responding node by the name and cluster that it claims.
func (a helloResponse) who() string {
	if a.cluster == "" {
		return fmt.Sprintf("it is %q and has no cluster", a.name)
	}
	return fmt.Sprintf("it is %q in cluster %s", a.name, a.cluster)
}

func appendString(b []byte, s string) []byte {
	s = s[:min(len(s), 255)]
	return append(append(b, byte(len(s))), s...)
}

// readHello reads a hello and no byte beyond it, because what follows may belong to Raft. If the error is errFormat1,
// the returned hello still identifies the sender.
func readHello(r io.Reader) (hello, error) {
	var fixed [len(magic) + 3]byte
	err := readPreamble(r, fixed[:])
	if err != nil && !errors.Is(err, errFormat1) {
		return hello{}, err
	}
	h := hello{kind: kind(fixed[5]), group: fixed[6]}
	if err := cmp.Or(readStrings(r, &h.cluster, &h.from, &h.to), err); err != nil {
		return h, err
	}
	h.position, err = readPosition(r)
	return h, err
}

func readResponse(r io.Reader) (helloResponse, error) {
	var fixed [len(magic) + 2]byte
	if err := readPreamble(r, fixed[:]); err != nil {
		return helloResponse{}, err
	}
	a := helloResponse{verdict: verdict(fixed[5])}
	err := readStrings(r, &a.cluster, &a.name)
	if err == nil {
		a.position, err = readPosition(r)
	}
	return a, err
}

var errNotAPeer = errors.New("not the peer protocol")

// readPreamble fills b and checks that it begins with magic and format.
func readPreamble(r io.Reader, b []byte) error {
	if _, err := io.ReadFull(r, b); err != nil {
		return fmt.Errorf("read handshake: %w", err)
	}
	if string(b[:len(magic)]) != magic {
		return fmt.Errorf("read handshake: %w", errNotAPeer)
	}
	if b[len(magic)] == 1 {
		return errFormat1
	}
	if b[len(magic)] != helloFormat {
		return fmt.Errorf("read handshake: format %d, but this release supports %d", b[len(magic)], helloFormat)
	}
	return nil
}

func readStrings(r io.Reader, into ...*string) error {
	var buf [256]byte
	for _, s := range into {
		if _, err := io.ReadFull(r, buf[:1]); err != nil {
			return fmt.Errorf("read handshake: %w", err)
		}
		b := buf[1 : 1+int(buf[0])]
		if _, err := io.ReadFull(r, b); err != nil {
			return fmt.Errorf("read handshake: %w", err)
		}
		*s = string(b)
	}
	return nil
}

// judgeClusters decides whether nodes with these cluster IDs may connect. If either node has no cluster yet, only a
// bootstrap connection is accepted.
func (k kind) judgeClusters(ours, theirs string) verdict {
	switch {
	case ours == "" || theirs == "":
		if k != kindBootstrap {
			return refusedUnformed
		}
	case ours != theirs:
		return refusedCluster
	}
	return accepted
}
