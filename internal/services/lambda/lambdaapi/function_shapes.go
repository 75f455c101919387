package lambdaapi

import (
	"encoding/json"
	"fmt"
	"strconv"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
)

const (
	latest = "$LATEST"

	zipPackage, imagePackage = "Zip", "Image"

	// noEffect is the StateReason of every created function.
	noEffect = "Holdfast calls the URL that is bound to this function, and runs no code. The code, runtime, handler, environment, " +
		"KMS key and other hosting options have no effect. Neither do event invoke configurations of versions."
)

// functionInput is the union of the members of all request bodies about functions. An absent member is nil. ZipFile is
// not here, because it is an awsapi.Upload.
type functionInput struct {
	FunctionName, Role, Runtime, Handler, Description, PackageType *string
	Timeout, MemorySize                                            *int
	KMSKeyARN                                                      *string `json:"KMSKeyArn"`
	Architectures, Layers                                          []string
	FileSystemConfigs                                              []fileSystem
	DeadLetterConfig                                               *deadLetterConfig
	Environment                                                    *environment
	EphemeralStorage                                               *ephemeralStorage
	ImageConfig                                                    *imageConfig
	LoggingConfig                                                  *functionLogging
	SnapStart                                                      *snapStart
	TracingConfig                                                  *tracingConfig
	VPCConfig                                                      *vpcConfig `json:"VpcConfig"`
	Tags                                                           map[string]string

	Code            *codeSource // in CreateFunction
	codeSource                  // in UpdateFunctionCode
	Publish, DryRun bool
	CodeSHA256      string `json:"CodeSha256"`
	RevisionID      string `json:"RevisionId"`

	ReservedConcurrentExecutions *int
	eventInvokeOptions
	permission

	// The remaining members are rejected.
	CodeSigningConfigARN                                            string `json:"CodeSigningConfigArn"`
	CapacityProviderConfig, DurableConfig, PublishTo, TenancyConfig present
}

type (
	codeSource struct {
		S3Bucket, S3Key, S3ObjectVersion string
		ImageURI                         string `json:"ImageUri"`
		SourceKMSKeyARN                  string `json:"SourceKMSKeyArn"`
	}
	deadLetterConfig struct {
		TargetARN string `json:"TargetArn"`
	}
	environment      struct{ Variables map[string]string }
	ephemeralStorage struct{ Size int }
	tracingConfig    struct{ Mode string }
	snapStart        struct{ ApplyOn, OptimizationStatus string }
	layer            struct {
		ARN string `json:"Arn"`
	}
	fileSystem struct {
		ARN            string `json:"Arn"`
		LocalMountPath string
	}
	imageConfig struct {
		EntryPoint, Command []string `json:",omitempty"`
		WorkingDirectory    string   `json:",omitempty"`
	}
	imageConfigResponse struct{ ImageConfig imageConfig }
	functionLogging     struct {
		LogFormat, LogGroup                 string
		ApplicationLogLevel, SystemLogLevel string `json:",omitempty"`
	}
	vpcConfig struct {
		SubnetIDs        []string `json:"SubnetIds"`
		SecurityGroupIDs []string `json:"SecurityGroupIds"`
		IPv6             bool     `json:"Ipv6AllowedForDualStack"`
	}
)

// hosting holds the members of AWS's FunctionConfiguration that are only stored and returned.
type hosting struct {
	Runtime, Handler                       string `json:",omitempty"`
	Description, PackageType, LastModified string
	CodeSHA256                             string `json:"CodeSha256"`
	CodeSize                               int64
	MemorySize                             int
	KMSKeyARN                              string `json:"KMSKeyArn,omitempty"`
	Architectures                          []string
	Layers                                 []layer              `json:",omitempty"`
	FileSystemConfigs                      []fileSystem         `json:",omitempty"`
	Environment                            *environment         `json:",omitempty"`
	ImageConfigResponse                    *imageConfigResponse `json:",omitempty"`
	VPCConfig                              *vpcConfig           `json:"VpcConfig,omitempty"`
	EphemeralStorage                       ephemeralStorage
	LoggingConfig                          functionLogging
	SnapStart                              snapStart
	TracingConfig                          tracingConfig
}

// attributes is the content of function.Function.Attributes. It is stored, so its JSON names must not change.
type attributes struct {
	hosting
	ImageURI        string `json:"ImageUri,omitempty"`
	SourceKMSKeyARN string `json:"SourceKMSKeyArn,omitempty"`

	LastVersion int  `json:",omitempty"` // the versions are the numbers from 1 to this
	Published   bool `json:",omitempty"` // the function has not been updated since LastVersion
	// QualifiedEventInvoke holds the event invoke configurations of qualifiers other than $LATEST.
	QualifiedEventInvoke map[string]*function.EventInvoke `json:",omitempty"`
}

// definition is a private copy of a function, with its attributes decoded.
type definition struct {
	function.Function
	attributes
	storedMemory int // Function.Memory before the request; 0 for a new function
}

func decode(f *function.Function) (*definition, error) {
	d := &definition{Function: *f, storedMemory: f.Memory()}
	if f.Attributes == "" {
		return d, nil
	}
	return d, json.Unmarshal([]byte(f.Attributes), &d.attributes)
}

func (d *definition) revisionID() string {
	return fmt.Sprintf("00000000-0000-4000-8000-%012x", d.Revision)
}

func (d *definition) hasVersion(qualifier string) bool {
	n, err := strconv.Atoi(qualifier)
	return err == nil && n >= 1 && n <= d.LastVersion && strconv.Itoa(n) == qualifier
}

// qualifiedARN returns the function's ARN with a qualifier, which may be empty.
func (d *definition) qualifiedARN(r *awsapi.Request, qualifier string) string {
	return functionARN(r, qualify(d.Name, qualifier))
}

func qualify(name, qualifier string) string {
	if qualifier == "" {
		return name
	}
	return name + ":" + qualifier
}

// createdConfiguration is AWS's FunctionConfiguration.
type createdConfiguration struct {
	functionConfiguration
	Role, StateReason string
	RevisionID        string            `json:"RevisionId"`
	DeadLetterConfig  *deadLetterConfig `json:",omitempty"`
	hosting
}

// configuration describes the function. A version has no configuration of its own, so it shows the latest one.
func (d *definition) configuration(r *awsapi.Request, qualifier string) createdConfiguration {
	c := createdConfiguration{
		functionConfiguration: functionConfiguration{
			FunctionName: d.Name, FunctionARN: d.qualifiedARN(r, qualifier), Timeout: ceilSeconds(d.Timeout),
			Version: latest, State: "Active", LastUpdateStatus: "Successful",
		},
		Role: d.RoleARN, StateReason: noEffect, RevisionID: d.revisionID(),
		DeadLetterConfig: nonZero(deadLetterConfig{d.DeadLetterARN}), hosting: d.hosting,
	}
	if d.hasVersion(qualifier) {
		c.Version = qualifier
	}
	return c
}
