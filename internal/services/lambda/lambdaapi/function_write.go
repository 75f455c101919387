package lambdaapi

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
)

// newFunctionName is stricter than functionName. A URL pattern can put the name in a host name, so it has no dots.
var newFunctionName = regexp.MustCompile(`^[\w-]{1,64}$`)

// newDefinition returns a function with AWS's defaults.
func newDefinition(key function.Key, packageType string) *definition {
	d := &definition{Function: function.Function{Key: key, Timeout: 3 * time.Second}}
	d.hosting = hosting{
		PackageType: packageType, MemorySize: 128, Architectures: []string{"x86_64"}, EphemeralStorage: ephemeralStorage{512},
		LoggingConfig: functionLogging{}.withDefaults(key.Name), SnapStart: snapStart{"None", "Off"}, TracingConfig: tracingConfig{"PassThrough"},
	}
	return d
}

func createFunction(r *awsapi.Request) error {
	in, ref := callOf(r).function, refOf(r)
	v := in.violations()
	v.required("functionName", in.FunctionName != nil)
	v.required("role", in.Role != nil)
	v.required("code", in.Code != nil)
	if err := cmp.Or(v.err(), ref.validate(), in.checkSupported()); err != nil {
		return err
	}
	if !newFunctionName.MatchString(ref.Name) || ref.qualifier != "" {
		return errInvalidParameter.With("A function's name must have 1 to 64 letters, digits, hyphens or underscores. " +
			"An ARN must name the caller's account and the cluster's region, and have no qualifier.")
	}
	d := newDefinition(ref.Key, valueOr(in.PackageType, zipPackage))
	var err error
	if d.Tags, err = checkedTags(in.Tags); err != nil {
		return err
	}
	if err := cmp.Or(d.setCode(r, in.Code), d.configure(in), r.RequireVersion(function.Version)); err != nil {
		return err
	}
	if err := checkCreatable(r, ref); err != nil {
		return err
	}
	if err := d.checkRole(r, in); err != nil {
		return err
	}
	d.touch(r)
	if in.Publish {
		d.publish()
	}
	if err := d.save(r); err != nil {
		return err
	}
	created := d.configuration(r, "")
	if in.Publish {
		created.Version = d.publish()
	}
	return respond(r, http.StatusCreated, created)
}

// checkCreatable fails if the function exists, or would have no URL.
func checkCreatable(r *awsapi.Request, ref functionRef) error {
	if err := ref.validate(); err != nil {
		return err
	}
	all, err := readFunctions(r, ref.resource())
	switch i, found := all.Search(ref.Key); {
	case err != nil:
		return err
	case found && all[i].Name != ref.Name:
		return errConflict.With(functionExists + all[i].Name + ". The names of an account's functions must differ by more than case.")
	case found:
		return &lambda.Error{Code: lambda.FunctionExists}
	case !hasURL(r, ref.Name, &function.Function{Key: ref.Key}):
		return errInvalidParameter.With(bindAdvice(r, ref.Name))
	}
	return nil
}

func updateFunctionConfiguration(r *awsapi.Request) error {
	in := callOf(r).function
	if err := cmp.Or(in.violations().err(), in.checkSupported()); err != nil {
		return err
	}
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	if err := d.configure(in); err != nil {
		return err
	}
	if err := d.checkRole(r, in); err != nil {
		return err
	}
	d.touch(r)
	if err := d.save(r); err != nil {
		return err
	}
	return respond(r, http.StatusOK, d.configuration(r, ""))
}

func updateFunctionCode(r *awsapi.Request) error {
	in := callOf(r).function
	if err := cmp.Or(in.violations().err(), in.checkSupported()); err != nil {
		return err
	}
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	if err := d.setCode(r, &in.codeSource); err != nil {
		return err
	}
	if in.DryRun {
		return respond(r, http.StatusOK, d.configuration(r, ""))
	}
	d.touch(r)
	version := ""
	if in.Publish {
		version = d.publish()
	}
	if err := d.save(r); err != nil {
		return err
	}
	return respond(r, http.StatusOK, d.configuration(r, version))
}

// setCode records the hash of the code. Code in S3 or a registry is never fetched, so its location is hashed instead.
func (d *definition) setCode(r *awsapi.Request, code *codeSource) error {
	upload, inS3, isImage := r.Upload(), code.S3Bucket != "" && code.S3Key != "", code.ImageURI != ""
	switch {
	case upload.Invalid:
		return awsapi.MalformedRequest.With("ZipFile is not valid base64.")
	case upload.Given && upload.Size == 0:
		return errInvalidParameter.With("Uploaded file must be a non-empty zip")
	case !upload.Given && !inS3 && !isImage:
		return errInvalidParameter.With("Please provide a source for function code.")
	case upload.Given && inS3, isImage && (upload.Given || inS3):
		return errInvalidParameter.With("Please provide only one of ZipFile, an S3 object and ImageUri.")
	case isImage != (d.PackageType == imagePackage):
		return errInvalidParameter.With("Please provide ImageUri if, and only if, PackageType is Image.")
	case !upload.Given:
		upload.SHA256 = sha256.Sum256(fmt.Appendf(nil, "%q%q%q%q", code.S3Bucket, code.S3Key, code.S3ObjectVersion, code.ImageURI))
	}
	d.CodeSHA256, d.CodeSize = base64.StdEncoding.EncodeToString(upload.SHA256[:]), upload.Size
	d.ImageURI, d.SourceKMSKeyARN = code.ImageURI, code.SourceKMSKeyARN
	if given := callOf(r).function.Architectures; len(given) > 0 {
		d.Architectures = given
	}
	return nil
}

// touch records an update of the code or the configuration.
func (d *definition) touch(r *awsapi.Request) {
	d.LastModified = time.UnixMilli(int64(r.State.Now())).UTC().Format("2006-01-02T15:04:05.000-0700")
	d.Published = false
}

// publish returns the version of the function as it is now, and adds that version if necessary.
func (d *definition) publish() string {
	if !d.Published {
		d.LastVersion++
		d.Published = true
	}
	return strconv.Itoa(d.LastVersion)
}

func publishVersion(r *awsapi.Request) error {
	in := callOf(r).function
	if err := in.checkSupported(); err != nil {
		return err
	}
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	if in.CodeSHA256 != "" && in.CodeSHA256 != d.CodeSHA256 {
		return errInvalidParameter.With("CodeSha256 is different from the current CodeSha256 in $LATEST (" + d.CodeSHA256 + ").")
	}
	if !d.Published {
		d.publish()
		if err := d.save(r); err != nil {
			return err
		}
	}
	return respond(r, http.StatusCreated, d.configuration(r, d.publish()))
}

func deleteFunction(r *awsapi.Request) error {
	ref := refOf(r)
	if ref.qualifier != "" {
		return errInvalidParameter.With("Holdfast does not support deleting a version. Versions are only numbers that permissions can name.")
	}
	d, err := ref.load(r)
	if err != nil {
		return err
	}
	if _, err := awsapi.Do[any](r, lambda.DeleteFunction{Key: d.Key}); err != nil {
		return err
	}
	return respond(r, http.StatusNoContent, nil)
}

type concurrency struct {
	ReservedConcurrentExecutions *int `json:",omitempty"`
}

func putFunctionConcurrency(r *awsapi.Request) error {
	reserved := callOf(r).function.ReservedConcurrentExecutions
	var v violations
	v.required("reservedConcurrentExecutions", reserved != nil)
	if v.between("reservedConcurrentExecutions", reserved, 0, math.MaxInt32); len(v) > 0 {
		return v.err()
	}
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	d.ReservedConcurrency = reserved
	return d.saveAndRespond(r, http.StatusOK, concurrency{reserved})
}

func deleteFunctionConcurrency(r *awsapi.Request) error {
	d, err := loadLatest(r)
	if err != nil {
		return err
	}
	d.ReservedConcurrency = nil
	return d.saveAndRespond(r, http.StatusNoContent, nil)
}
