package httpapi

import (
	"errors"
	"fmt"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
)

const uploadAdvice = " Holdfast does not keep or run the code, so upload a small placeholder instead."

// handleUnreadable is the ErrorHandler of the HTTP server.
func (s *Server) handleUnreadable(ctx *fasthttp.RequestCtx, err error) {
	s.rejectUnreadable(ctx, s.heads.take(&ctx.Request.Header), err)
}

// rejectUnreadable responds to a request that could not be read, and closes the connection. The
// client may still be sending.
func (s *Server) rejectUnreadable(ctx *fasthttp.RequestCtx, head head, err error) {
	defer ctx.SetConnectionClose()
	var small *fasthttp.ErrSmallBuffer
	var timeout interface{ Timeout() bool }
	slow := errors.As(err, &timeout) && timeout.Timeout()
	if !slow {
		lingerOn(ctx.Conn())
	}
	switch {
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		text := fmt.Sprintf("The request body exceeds the size limit of %d bytes.", s.maxOnWire(&ctx.Request.Header, head.route))
		if head.route.HasUpload() {
			text += uploadAdvice
		}
		s.api.Reject(ctx, head.route, awsapi.TooLarge.With(text))
	case errors.Is(err, awsapi.ErrRequestMemory):
		s.api.Reject(ctx, head.route, err)
	case errors.As(err, &small):
		s.api.SetCommonHeaders(&ctx.Response.Header)
		s.respondUnparsed(&ctx.Response, fasthttp.StatusRequestHeaderFieldsTooLarge, "RequestHeaderSectionTooLarge", "The request line and headers exceed the size limit of 8192 bytes.")
	case slow && head.route.HasUpload():
		s.api.Reject(ctx, head.route, awsapi.Timeout.With("The server timed out waiting for the request."+uploadAdvice))
	case head.route.HasUpload():
		s.api.Reject(ctx, head.route, awsapi.MalformedRequest.With("The request body is incomplete."))
	case slow:
		s.api.Reject(ctx, head.route, awsapi.Timeout.With(""))
		ctx.Response.Header.Set("x-amzn-query-error", "RequestTimeout;Sender") // set even if the headers never arrived
	default:
		s.api.SetCommonHeaders(&ctx.Response.Header)
		s.respondUnparsed(&ctx.Response, fasthttp.StatusBadRequest, "MalformedInput", "The request is not valid HTTP.")
	}
}

// respondUnparsed writes the error response for a request whose protocol is unknown. The body is XML, because Query
// protocol clients, which include all SNS clients, cannot parse any other error format. JSON protocol clients read the
// error code from a header.
func (s *Server) respondUnparsed(response *fasthttp.Response, status int, code, text string) {
	var id [36]byte
	wire.AppendUUID(id[:0], s.config.NewID())
	response.Header.Set("x-amzn-query-error", code+";"+awsquery.Party(status < 500))
	response.Header.SetBytesV("x-amzn-RequestId", id[:])
	response.SetStatusCode(status)
	response.Header.SetContentType(awsquery.ContentType)
	response.SetBody(awsquery.AppendFault(nil, s.config.Services[0].Namespace, awsquery.Fault{
		Code: code, Message: text, Sender: status < 500, RequestID: string(id[:]), Detail: true,
	}))
}
