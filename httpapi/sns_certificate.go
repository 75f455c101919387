package httpapi

import (
	"path"
	"strings"

	"github.com/valyala/fasthttp"
)

// serveCertificate serves the signing certificates whose URLs appear in SNS messages, including the certificates of
// retired keys. It reports whether it handled the request.
func (s *Server) serveCertificate(ctx *fasthttp.RequestCtx) bool {
	name := path.Base(string(ctx.Path()))
	if ctx.IsPost() || !strings.HasPrefix(name, "SimpleNotificationService-") {
		return false
	}
	if err := s.broker.AwaitFormed(s.context); err != nil {
		ctx.Error("No leader is available. Try again.", fasthttp.StatusServiceUnavailable)
		return true
	}
	settings := s.broker.Settings()
	certificate, ok := settings.CertificatePEM(name)
	if !ok {
		return false
	}
	s.api.SetCommonHeaders(&ctx.Response.Header)
	ctx.SetContentType("application/x-pem-file")
	ctx.SetBody(certificate)
	return true
}
