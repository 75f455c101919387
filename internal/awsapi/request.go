package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"log/slog"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/budget"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
	"holdfast.internal/sqs"
)

// request is one call. It is used again for another one after release.
type request struct {
	server *Server
	http   *fasthttp.RequestCtx
	call   *call // nil unless it came through Server.Call
	dialect
	name     string  // of the action; empty until it is known
	action   *action // nil until it is known
	sns      bool    // it is one of SNS, whether there is such an action or not
	link     *link   // that a person has opened, who is answered with a page; else nil
	settings raftfsm.Settings
	id       [36]byte
	caller   caller
	path     sqs.QueueKey // the queue whose URL the request was sent to; zero if none
	began    time.Time
	index    uint64 // of the log entry that decided the answer; 0 for none
	handle   string // the ReceiptHandle, which refusals repeat

	credential sigv4.Credential // as the request claims it; nil if it has none
	verifier   verifier

	otherRegion string // that an ARN or the signature names; empty if none

	decision decision
	guard    raftfsm.Guarded // has the premises of the decision
	waited   time.Duration   // for messages, in earlier attempts

	identityAPI *identityAPI // nil unless it is one of IAM or STS, whether there is such an action or not

	counted bool // against the rate of its account
	trail   trail

	in  wire.Input
	out wire.Output

	records arena

	large    bool          // its body or parsed form needs a lease
	parsed   *budget.Lease // nil if it needs none
	response *budget.Lease // likewise; it outlives the request

	document  awsjson.Document
	form      awsquery.Form
	json      awsjson.Writer
	xml       awsquery.Writer
	queryJSON awsjson.QueryWriter
}

// Names of headers, as the HTTP server spells those of requests.
var (
	headerTarget          = []byte("X-Amz-Target")
	headerContentType     = []byte("Content-Type")
	headerContentEncoding = []byte("Content-Encoding")
	headerAuthorization   = []byte("Authorization")
	headerTrace           = []byte("X-Amzn-Trace-Id")

	targetPrefix    = []byte("AmazonSQS.")
	jsonMediaPrefix = []byte("application/x-amz-json-")
	formMedia       = []byte("application/x-www-form-urlencoded")

	identityEncoding = []byte("identity")
)

// begin starts a request with what every answer needs.
func (r *request) begin(ctx *fasthttp.RequestCtx) {
	r.http = ctx
	r.server.setCommonHeaders(&ctx.Response.Header)
	r.settings = r.server.broker.Settings()
	wire.AppendUUID(r.id[:0], r.server.config.NewID())
	if r.server.config.Observe != nil {
		r.began = r.server.config.Now()
	}
	r.dialect = dialectOfWhole(&ctx.Request)
	r.credential = headerCredential(&ctx.Request.Header)
}

// serve finds the action, reads the request, and carries it out.
func (r *request) serve() error {
	if r.settings.ClusterID == "" {
		if err := r.server.broker.AwaitFormed(r.server.context); err != nil {
			return err
		}
		r.settings = r.server.broker.Settings()
	}
	if encoding := r.http.Request.Header.PeekCanonical(headerContentEncoding); len(encoding) > 0 && !bytes.EqualFold(encoding, identityEncoding) {
		r.sns = isScopedTo(r.credential, serviceSNS)
		return &sqsWireError{Code: codeUnsupportedMedia, Message: "Content-Encoding is not supported."}
	}
	var err error
	if r.protocol == jsonProtocol {
		err = r.readJSON()
	} else {
		err = r.readQuery()
	}
	if err := r.chargeParsed(r.document.Size() + r.form.Size()); err != nil {
		return err
	}
	if err == nil && isReadOnly(r.name) {
		return r.carryOutRead()
	}
	return r.carryOut(err)
}

// act runs the action.
func (r *request) act() error {
	r.beginResponse()
	r.auditResponse()
	if r.link != nil {
		return r.serveLink()
	}
	return r.action.run(r)
}

func (r *request) readJSON() error {
	target := r.http.Request.Header.PeekCanonical(headerTarget)
	name, ok := bytes.CutPrefix(target, targetPrefix)
	a := sqsActions[string(name)]
	if !ok || a == nil || !r.http.IsPost() {
		return &sqsWireError{Code: codeUnknownOperation}
	}
	r.name, r.action = a.name, a
	in, err := r.document.Parse(r.http.PostBody())
	if err != nil {
		return malformed(err)
	}
	r.in = in
	return nil
}

func (r *request) readQuery() error {
	unreadable := r.readForm()
	r.in = r.form.Root()
	if r.credential == nil {
		r.credential, _ = r.in.Bytes("X-Amz-Credential") // a presigned URL
	}
	r.path, _ = parseQueuePath(string(r.http.URI().PathOriginal()))
	name, ok := r.in.Text("Action")
	if ok {
		r.link = r.browsedLink(name)
	} else if r.link = r.mailLink(); r.link != nil {
		name = r.link.action
	}
	r.identityAPI = r.identityAPIOf(name)
	r.sns = r.identityAPI == nil && r.isSNS(name)
	switch {
	case unreadable != nil:
		return malformed(unreadable)
	case r.sns:
		return r.findAction(name, snsActions, snsVersion)
	case r.identityAPI != nil:
		return r.findAction(name, r.identityAPI.actions, r.identityAPI.version)
	case !ok:
		return errNoAction
	}
	a := sqsActions[name]
	if a == nil || a.service && r.path.Name != "" {
		return &sqsWireError{Code: codeUnknownOperation, Message: "The action " + name + " is not valid for this endpoint."}
	}
	r.name, r.action = a.name, a
	return nil
}

// readForm reads the parameters of a Query request, those of the URL first.
func (r *request) readForm() error {
	r.form.Reset()
	err := r.form.Add(r.http.URI().QueryString())
	if media := r.http.Request.Header.PeekCanonical(headerContentType); r.http.IsPost() && (len(media) == 0 || isMedia(media, formMedia)) {
		err = cmp.Or(err, r.form.Add(r.http.PostBody()))
	}
	return err
}

// beginResponse starts the document of a success in the buffer that the HTTP
// server sends from.
func (r *request) beginResponse() { r.beginResponseIn(r.http.Response.SwapBody(nil)[:0]) }

func (r *request) beginResponseIn(buf []byte) {
	if r.protocol == jsonProtocol {
		r.json.Begin(buf)
		r.out = &r.json
		return
	}
	if r.queryInJSON {
		r.queryJSON.Begin(buf, r.name, r.action.output)
		r.out = &r.queryJSON
		return
	}
	r.xml.Begin(buf, r.name, r.action.namespace, r.action.output)
	r.out = &r.xml
}

// finish completes the response, which is a success until refuse said
// otherwise, and the headers that every answer has.
func (r *request) finish() {
	response := &r.http.Response
	if r.out != nil {
		setBody(response, r.endResponse())
	}
	h := &response.Header
	if len(h.ContentType()) == 0 {
		h.SetContentType(r.contentType())
	}
	h.SetBytesV("x-amzn-RequestId", r.id[:])
	if r.index != 0 && response.StatusCode() < 500 {
		var digits [20]byte
		h.SetBytesV("x-holdfast-index", strconv.AppendUint(digits[:0], r.index, 10))
	}
	r.server.shareAnswer(r.http)
	r.observe(response.StatusCode())
	r.audit(response.StatusCode())
}

// keptBuffer is the largest buffer, in bytes, that a pooled request keeps.
const keptBuffer = 64 << 10

// setBody has buf sent. The connection keeps only a small buffer for its next response.
func setBody(response *fasthttp.Response, buf []byte) {
	if cap(buf) > freeBuffer {
		response.SetBodyRaw(buf)
		return
	}
	response.SwapBody(buf)
}

func (r *request) endResponse() []byte {
	r.out = nil
	if r.queryInJSON {
		return r.queryJSON.End(r.name, string(r.id[:]), r.action.output)
	}
	if r.protocol == queryProtocol {
		return r.xml.End(r.name, string(r.id[:]), r.action.output)
	}
	buf := r.json.End()
	if !r.action.output {
		return buf[:0]
	}
	return buf
}

func (r *request) observe(status int) {
	c := &r.server.config
	if c.Observe != nil {
		c.Observe(r.name, status, c.Now().Sub(r.began))
	}
	if c.Logger.Enabled(context.Background(), slog.LevelDebug) {
		c.Logger.Debug("request", "action", r.name, "status", status, "account", r.caller.account,
			"peer", r.http.RemoteAddr().String(), "request_id", string(r.id[:]), "index", r.index)
	}
}

// fail answers an error. What was written of a success is dropped.
func (r *request) fail(err error) {
	r.observeQuota(err)
	if r.sns || r.identityAPI != nil {
		answer, done, fault := snsAnswerTo(r.hideFullQueue(err))
		r.logFault(fault, err)
		r.refuseSNS(r.explainSNS(answer), done)
		return
	}
	call := words.Call{Handle: r.handle}
	if r.protocol != jsonProtocol {
		call.Form = words.Query
	}
	answer, done, fault := answerTo(err, call)
	r.logFault(fault, err)
	r.refuse(r.explainSQS(answer, err), done)
}

func (r *request) logFault(fault bool, err error) {
	if fault {
		r.server.config.Logger.Error("request failed", "action", r.name, "err", err)
	}
}

// refuse makes the response an error. What was written of a success is dropped.
func (r *request) refuse(answer *sqsWireError, done outcome) {
	shape := shapeOf(answer.Code)
	r.trail = trail{code: shape.query, message: answer.Message}
	response := &r.http.Response
	buf := r.dropResponse()
	status := shape.status
	switch {
	case answer == errNoAction:
		status, r.queryInJSON = 404, false
		buf = append(buf, "<UnknownOperationException/>"...)
	case r.protocol == jsonProtocol:
		buf = appendJSONError(buf, shape, bounded(answer.Message))
		r.http.Response.Header.Set("x-amzn-query-error", shape.query+";"+awsquery.Party(status < 500))
	default:
		buf = r.appendFault(buf, namespaceOf(r.action), awsquery.Fault{
			Code: shape.query, Message: bounded(answer.Message), Sender: status < 500, RequestID: string(r.id[:]), Detail: true,
		})
	}
	setBody(response, buf)
	response.SetStatusCode(status)
	if done != outcomeDecided {
		response.Header.Set("x-holdfast-outcome", string(done))
	}
}

// dropResponse returns the buffer of the response, empty.
func (r *request) dropResponse() []byte {
	if r.out == nil {
		return r.http.Response.SwapBody(nil)[:0]
	}
	return r.endResponse()[:0]
}

// errNoAction is the answer to a Query request without an Action.
var errNoAction = &sqsWireError{Code: codeUnknownOperation}

// appendJSONError appends the body of an error. An unknown operation has no
// message (AWS recording of an unknown target), and that of a refused access has a
// name of its own (AWS recording).
func appendJSONError(buf []byte, shape errorShape, message string) []byte {
	buf = append(append(append(buf, `{"__type":"`...), shape.kind...), '"')
	name := `,"message":`
	if shape == errorShapes[codeAccessDenied] {
		name = `,"Message":`
	}
	if message != "" {
		buf = awsjson.AppendString(append(buf, name...), message)
	}
	return append(buf, '}')
}

// release drops everything that belongs to this call.
func (r *request) release() {
	r.document.Release()
	r.form.Release()
	r.records.reset()
	r.identityAPI = nil
	r.counted, r.trail = false, trail{}
	r.decision, r.waited = decision{}, 0
	r.verifier.release()
	r.credential, r.call, r.otherRegion = nil, nil, ""
	r.parsed.Release()
	r.parsed, r.response = nil, nil
	r.http, r.in, r.out, r.action, r.sns = nil, nil, nil, nil, false
	r.name, r.caller, r.path, r.index = "", caller{}, sqs.QueueKey{}, 0
	r.settings, r.handle, r.link = raftfsm.Settings{}, "", nil
}

// check ends the reading of a request: it returns the first type error, or, for
// a queue that cannot exist, that it does not.
func (r *request) check(queue sqs.QueueKey) error {
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	if queue.Name == "" {
		return sqs.NoSuchQueue()
	}
	return nil
}

// invalid answers err, which is about a parameter, unless the queue does not
// exist, which AWS reports first.
func (r *request) invalid(queue sqs.QueueKey, err *sqs.Error) error {
	if _, missing := do[any](r, sqs.GetQueueUrl{Queue: queue}); missing != nil {
		return missing
	}
	return err
}
