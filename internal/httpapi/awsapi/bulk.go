package awsapi

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
)

const (
	// maxBulkBody limits the body of a request to a Bulk service after decompression, in bytes.
	maxBulkBody = 1 << 20

	// Parsing a body takes about this many times its size, but no more than maxParseMemory.
	parseFactor    = 100
	maxParseMemory = 64 << 20
)

var errBulkTooLarge = TooLarge.With(fmt.Sprintf("The uncompressed request body exceeds the size limit of %d bytes.", maxBulkBody))

// bulkService returns the service of a request if it is Bulk, and else nil. In the Query protocol
// only the signature can tell, because the parameters are in the body.
func (r *Request) bulkService() *Service {
	service := r.Service
	if r.IsQuery() {
		service = r.server.signedService(r.credential)
	}
	if service == nil || !service.Bulk {
		return nil
	}
	return service
}

// parseBulk is parse for a large or compressed request to a Bulk service. A kilobyte of compressed
// data can become tens of megabytes, so the signature, the rate and the size are checked first.
func (r *Request) parseBulk(route Route, encoding []byte) (unreadable, err error) {
	r.beginUnparsed(route)
	if err := r.admitBulk(); err != nil {
		return nil, err
	}
	switch {
	case len(encoding) > 0 && !bytes.EqualFold(encoding, []byte("gzip")):
		return nil, UnsupportedMedia.With("The only supported Content-Encoding is gzip.")
	case len(encoding) == 0 && len(r.body()) > maxBulkBody:
		return nil, errBulkTooLarge
	}
	r.bulk, r.large = true, true
	ctx, cancel := context.WithTimeout(r.server.context, memoryWait)
	defer cancel()
	err = r.server.bulkParsers.inTurn(ctx, r.Caller.Account, func() (err error) {
		unreadable, err = r.readBulk(ctx, route, len(encoding) > 0)
		return err
	})
	if err != nil && errors.Is(err, ctx.Err()) {
		err = ErrRequestMemory
	}
	return unreadable, err
}

// readBulk reserves the most memory that each step can take, because the actual size is known only afterward.
func (r *Request) readBulk(ctx context.Context, route Route, compressed bool) (unreadable, err error) {
	reserved := r.server.budgets.bulkParsing.Lease()
	defer reserved.Release()
	if compressed {
		if err := reserved.Resize(ctx, maxBulkBody); err != nil {
			return nil, err
		}
		if r.decompressed, err = gunzip(r.HTTP.PostBody(), maxBulkBody+1); err != nil {
			return nil, MalformedRequest.With("The request body is not valid gzip data.")
		}
		if len(r.decompressed) > maxBulkBody {
			return nil, errBulkTooLarge
		}
	}
	if err := reserved.Resize(ctx, min(parseFactor*len(r.body()), maxParseMemory)); err != nil {
		return nil, err
	}
	size, unreadable := r.read(route)
	return unreadable, r.chargeParsed(size + cap(r.decompressed))
}

// errNotParsed ends an attempt that only authenticates.
var errNotParsed = errors.New("request is not parsed yet")

// admitBulk counts the request against its account's rate and, while access is enforced, requires a valid signature.
func (r *Request) admitBulk() error {
	if r.authenticate() == nil && !r.unauthenticated() {
		return r.checkRate()
	}
	if err := r.carryOut(errNotParsed); !errors.Is(err, errNotParsed) { // this node may not know the key yet
		return err
	}
	if r.unauthenticated() {
		return Unsigned.With("")
	}
	return nil
}

// gunzip decompresses at most limit bytes.
func gunzip(data []byte, limit int64) ([]byte, error) {
	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(reader, limit))
}

// body is what a Format reads. The signature covers the body as it was sent.
func (r *Request) body() []byte {
	if r.decompressed != nil {
		return r.decompressed
	}
	return r.HTTP.PostBody()
}
