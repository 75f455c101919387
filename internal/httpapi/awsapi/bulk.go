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

// bulkService returns the request's service if Service.Bulk is set, and otherwise nil. In the Query protocol the
// service is taken from the signature's scope, because the parameters are in the unparsed body.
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

// parseBulk parses a large or compressed request to a Bulk service. A kilobyte of compressed data can expand to tens of
// megabytes, so the signature, rate limit and size are checked first.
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

// readBulk decompresses and parses the body. Each step reserves its worst-case memory, as the real size is not yet
// known.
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

// errNotParsed makes carryOut stop after authentication, before it runs the action.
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

// body returns the request body for a Format to parse, decompressed if necessary. Signatures cover the raw body.
func (r *Request) body() []byte {
	if r.decompressed != nil {
		return r.decompressed
	}
	return r.HTTP.PostBody()
}
