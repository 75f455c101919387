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

// kind is what a connection is for.
type kind byte

const (
	kindRaft kind = 1 + iota
	kindRequests
	kindBootstrap
)

// verdict is the answer to a hello.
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
	case refusedKind:
		return "unknown connection type"
	}
	return fmt.Sprintf("unknown handshake result %d", byte(v))
}

// hello is what the one who dials says first.
type hello struct {
	kind     kind
	group    byte
	cluster  string // "" until the cluster is formed
	from     string
	to       string
	position string // see Gate
}

// helloResponse is what the other one says then.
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

// who is the node that answers, by its own word.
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

// readHello reads no byte beyond the hello: what follows belongs to raft. With errFormat1 the
// hello says who has sent it.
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

// judgeClusters decides whether nodes of these clusters may talk. A node that has
// no cluster yet talks about formation only.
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
