package awsapi

import (
	"bytes"
	"cmp"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awscbor"
)

// Requests and responses of the Smithy RPC v2 CBOR protocol must have this header.
const headerProtocol, cborProtocol = "smithy-protocol", "rpc-v2-cbor"

// ClaimCBOR returns a Service.Claim for the Smithy RPC v2 CBOR protocol. name is the service's Smithy shape name.
func ClaimCBOR(name string, actions map[string]*Action) func(*fasthttp.RequestHeader) (*Action, Format) {
	infix := []byte("/service/" + name + "/operation/")
	return func(h *fasthttp.RequestHeader) (*Action, Format) {
		path, _, _ := bytes.Cut(h.RequestURI(), []byte("?"))
		if _, action, ok := bytes.Cut(path, infix); ok && h.IsPost() { // the protocol allows any prefix
			return actions[string(action)], rpcCBOR{}
		}
		return nil, nil
	}
}

type rpcCBOR struct{}

func (rpcCBOR) Read(r *Request) (wire.Input, int, error) {
	if string(r.HTTP.Request.Header.Peek(headerProtocol)) != cborProtocol {
		return nil, 0, wire.ReadError("The header " + headerProtocol + " must be " + cborProtocol + ".")
	}
	text, err := awscbor.ToJSON(r.body())
	if err != nil {
		return nil, 0, err
	}
	in, size, err := r.parseJSON(text)
	return in, size + cap(text), err
}

func (rpcCBOR) Begin(r *Request, buf []byte) Output {
	r.cbor.Begin(buf)
	return &r.cbor
}

func (rpcCBOR) End(r *Request) []byte {
	buf := r.cbor.End()
	if !r.Action.Output {
		return buf[:0]
	}
	return buf
}

func (rpcCBOR) ContentType() string { return awscbor.ContentType }

func appendCBORError(buf []byte, e Error) []byte {
	var w awscbor.Writer
	w.Begin(buf)
	w.Text("__type", cmp.Or(e.Type, e.Code))
	if e.Message != "" {
		w.Text("message", e.Message)
	}
	return w.End()
}
