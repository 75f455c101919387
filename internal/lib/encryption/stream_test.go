package encryption

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/iotest"
)

func randomBytes(size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(data)
	return data
}

func encrypt(t *testing.T, plain []byte, purpose string) []byte {
	t.Helper()
	var stream bytes.Buffer
	w := fixedKey().NewWriter(&stream, purpose)
	for piece := range slices.Chunk(plain, 50_000) {
		if n, err := w.Write(piece); n != len(piece) || err != nil {
			t.Fatalf("Write: got %d, %v", n, err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return stream.Bytes()
}

func TestStreamRoundTrip(t *testing.T) {
	for _, size := range []int{0, 1, chunkSize - 1, chunkSize, chunkSize + 1, 3 * chunkSize} {
		plain := randomBytes(size)
		stream := encrypt(t, plain, "state")
		if want := StreamSize(int64(size)); int64(len(stream)) != want {
			t.Errorf("%d bytes: encrypted to %d, want %d", size, len(stream), want)
		}
		if err := iotest.TestReader(fixedKey().NewReader(iotest.HalfReader(bytes.NewReader(stream)), "state"), plain); err != nil {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

func TestChangedStreamIsInvalid(t *testing.T) {
	plain := randomBytes(2*chunkSize + 100)
	stream := encrypt(t, plain, "state")
	c := slices.Collect(slices.Chunk(stream, chunkSize+Overhead))
	other := encrypt(t, plain, "another state")
	for name, changed := range map[string][]byte{
		"empty":                    nil,
		"first chunk missing":      slices.Concat(c[1], c[2]),
		"middle chunk missing":     slices.Concat(c[0], c[2]),
		"last chunk missing":       slices.Concat(c[0], c[1]),
		"last byte missing":        stream[:len(stream)-1],
		"chunks swapped":           slices.Concat(c[1], c[0], c[2]),
		"chunk repeated":           slices.Concat(c[0], c[0], c[1], c[2]),
		"byte appended":            slices.Concat(stream, []byte{0}),
		"chunk from another state": slices.Concat(other[:len(c[0])], c[1], c[2]),
	} {
		got, err := io.ReadAll(fixedKey().NewReader(bytes.NewReader(changed), "state"))
		if !errors.Is(err, ErrInvalid) || !bytes.HasPrefix(plain, got) {
			t.Errorf("%s: got %d bytes, %v", name, len(got), err)
		}
	}
}

func TestStreamPassesOnIOErrors(t *testing.T) {
	failure := errors.New("input/output error")
	if _, err := io.ReadAll(fixedKey().NewReader(iotest.ErrReader(failure), "state")); !errors.Is(err, failure) {
		t.Errorf("Read: got %v", err)
	}
	r, dst := io.Pipe()
	r.CloseWithError(failure)
	w := fixedKey().NewWriter(dst, "state")
	if _, err := w.Write(make([]byte, 2*chunkSize)); !errors.Is(err, failure) {
		t.Errorf("Write: got %v", err)
	}
	if err := w.Close(); !errors.Is(err, failure) {
		t.Errorf("Close: got %v", err)
	}
}

func TestClosedStreamDoesNotGrow(t *testing.T) {
	var stream bytes.Buffer
	w := fixedKey().NewWriter(&stream, "state")
	w.Close()
	_, err := w.Write(make([]byte, chunkSize))
	w.Close()
	if err == nil || stream.Len() != Overhead {
		t.Errorf("got %d bytes, %v", stream.Len(), err)
	}
}
