package admin

import "net/http"

// getSigningCertificates answers with the certificates of SNS messages in PEM, by the last part
// of their URLs. The API port gives them to anybody.
func (s *server) getSigningCertificates(w http.ResponseWriter, _ *http.Request) {
	certificates := map[string]string{}
	for _, key := range s.Node.Settings().SigningKeys {
		certificates[key.CertificateName()] = string(key.CertificatePEM())
	}
	s.respond(w, certificates)
}
