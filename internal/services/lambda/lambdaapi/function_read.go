package lambdaapi

import (
	"net/http"
	"strconv"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/raftfsm"
)

const (
	maxFunctionPage = 50
	// maxPageAttributes ends a page early once the attributes on it total this many bytes.
	maxPageAttributes = 256 << 10
)

// describeFunction returns the configuration of the request's function, and its definition if it has been created.
func describeFunction(r *awsapi.Request) (configuration any, d *definition, err error) {
	ref := refOf(r)
	if d, err = ref.find(r); err != nil {
		return nil, nil, err
	}
	if d != nil {
		return d.configuration(r, ref.qualifier), d, ref.checkQualifier(r, d)
	}
	name := qualify(ref.Name, ref.qualifier)
	f := r.Functions().Named(ref.Account, name)
	if !f.HasURL() {
		return nil, nil, ref.notFound(r)
	}
	return functionConfiguration{
		FunctionName: ref.Name, FunctionARN: functionARN(r, name), Timeout: ceilSeconds(f.InvokeTimeout),
		Version: latest, State: "Active", LastUpdateStatus: "Successful",
	}, nil, nil
}

func getFunctionConfiguration(r *awsapi.Request) error {
	configuration, _, err := describeFunction(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, configuration)
}

// getFunction returns Code only for a created function, because Terraform's provider treats one without it as missing.
func getFunction(r *awsapi.Request) error {
	configuration, d, err := describeFunction(r)
	if err != nil {
		return err
	}
	if d == nil {
		return respond(r, http.StatusOK, struct{ Configuration any }{configuration})
	}
	type code struct {
		RepositoryType  string
		ImageURI        string `json:"ImageUri,omitempty"`
		SourceKMSKeyARN string `json:"SourceKMSKeyArn,omitempty"`
	}
	response := struct {
		Configuration any
		Code          code
		Concurrency   *concurrency                         `json:",omitempty"`
		Tags          map[string]string                    `json:",omitempty"`
		TagsError     *struct{ ErrorCode, Message string } `json:",omitempty"`
	}{Configuration: configuration, Code: code{"S3", d.ImageURI, d.SourceKMSKeyARN}, Concurrency: nonZero(concurrency{d.ReservedConcurrency})}
	if d.PackageType == imagePackage {
		response.Code.RepositoryType = "ECR"
	}
	switch {
	case len(d.Tags) == 0:
	case r.Permits("lambda:ListTags", raftfsm.KeyOf(d.ResourceID())):
		response.Tags = tagMap(d.Tags)
	default:
		response.TagsError = &struct{ ErrorCode, Message string }{errAccessDenied.Code, "The caller is not authorized to perform lambda:ListTags."}
	}
	return respond(r, http.StatusOK, response)
}

func getFunctionConcurrency(r *awsapi.Request) error {
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, concurrency{d.ReservedConcurrency})
}

func getFunctionCodeSigningConfig(r *awsapi.Request) error {
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, struct{ FunctionName string }{d.Name})
}

// functionPage collects one page of a list of functions or versions.
type functionPage struct {
	scope string // of the marker
	limit int
	next  string // the first item of the page; empty for the first page

	items []createdConfiguration
	size  int
}

func newFunctionPage(r *awsapi.Request) (*functionPage, error) {
	query := callOf(r).Query
	p := &functionPage{scope: r.Action.Name, limit: maxFunctionPage, items: []createdConfiguration{}}
	if marker := query.Get("Marker"); marker != "" {
		var ok bool
		if p.next, ok = awsapi.ReadPageToken(marker, p.scope); !ok {
			return nil, errInvalidParameter.With("Invalid marker.")
		}
	}
	var v violations
	if query.Has("MaxItems") {
		n, err := strconv.Atoi(query.Get("MaxItems"))
		if err != nil {
			return nil, awsapi.MalformedRequest.With("MaxItems must be an integer.")
		}
		v.between("maxItems", &n, 1, 10_000)
		p.limit = min(n, p.limit)
	}
	return p, v.err()
}

func (p *functionPage) isFull() bool { return len(p.items) >= p.limit || p.size >= maxPageAttributes }

func (p *functionPage) add(r *awsapi.Request, d *definition, qualifier string) {
	c := d.configuration(r, qualifier)
	if c.Environment != nil && !r.Permits("lambda:GetFunctionConfiguration", raftfsm.KeyOf(d.ResourceID())) {
		c.Environment = nil // it often has secrets
	}
	p.items, p.size = append(p.items, c), p.size+len(d.Attributes)
}

// respond sends the page as the given member. next is the first item of the next page, or empty if there is none.
func (p *functionPage) respond(r *awsapi.Request, member, next string) error {
	response := map[string]any{member: p.items}
	if next != "" {
		response["NextMarker"] = awsapi.PageToken(p.scope, next)
	}
	return respond(r, http.StatusOK, response)
}

func listFunctions(r *awsapi.Request) error {
	for _, parameter := range []string{"FunctionVersion", "MasterRegion"} {
		if callOf(r).Query.Has(parameter) {
			return errInvalidParameter.With("Holdfast does not support " + parameter + ". Use ListVersionsByFunction to list versions.")
		}
	}
	p, err := newFunctionPage(r)
	if err != nil {
		return err
	}
	all, err := readFunctions(r, raftfsm.ResourceKey{})
	if err != nil {
		return err
	}
	first, _ := all.Search(function.Key{Account: r.Caller.Account, Name: p.next})
	for _, f := range all[first:] {
		if f.Account != r.Caller.Account {
			break
		}
		if p.isFull() {
			return p.respond(r, "Functions", f.Name)
		}
		d, err := decode(f)
		if err != nil {
			return err
		}
		p.add(r, d, "")
	}
	return p.respond(r, "Functions", "")
}

func listVersionsByFunction(r *awsapi.Request) error {
	p, err := newFunctionPage(r)
	if err != nil {
		return err
	}
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	first, _ := strconv.Atoi(p.next)
	if p.next == "" {
		p.add(r, d, latest)
	}
	for n := max(first, 1); n <= d.LastVersion; n++ {
		if p.isFull() {
			return p.respond(r, "Versions", strconv.Itoa(n))
		}
		p.add(r, d, strconv.Itoa(n))
	}
	return p.respond(r, "Versions", "")
}
