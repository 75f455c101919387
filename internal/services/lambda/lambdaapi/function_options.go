package lambdaapi

import (
	"cmp"
	"fmt"
	"regexp"
	"time"
	"unicode/utf8"
)

const (
	maxARN         = 2048
	maxEnvironment = 4096 // bytes in the names and values of all variables
)

var (
	roleARN      = regexp.MustCompile(`^(?:arn:(aws[a-zA-Z-]*)?:iam::\d{12}:role/?[a-zA-Z_0-9+=,.@\-_/]+)$`)
	noSpaces     = regexp.MustCompile(`^(?:[^\s]+)$`)
	variableName = regexp.MustCompile(`^[a-zA-Z]\w*$`)
)

func (v *violations) length(member string, text string, limit int) {
	v.maxLength(member, text, utf8.RuneCountInString(text), limit)
}

func (v *violations) list(member string, texts []string, limit, eachLimit int) {
	if v.maxLength(member, texts, len(texts), limit) {
		for _, text := range texts {
			v.length(member, text, eachLimit)
		}
	}
}

// violations checks each member of a request that creates or updates a function. Any runtime is accepted, because it
// has no effect and AWS keeps adding new ones.
func (in *functionInput) violations() (v violations) {
	v.text("role", in.Role, maxARN, roleARN)
	v.text("runtime", nonZero(valueOr(in.Runtime, "")), 64, noSpaces)
	v.text("handler", nonZero(valueOr(in.Handler, "")), 128, noSpaces)
	v.length("description", valueOr(in.Description, ""), 256)
	v.between("timeout", in.Timeout, 1, 900)
	v.between("memorySize", in.MemorySize, 128, 32_768)
	v.oneOf("packageType", in.PackageType, zipPackage, imagePackage)
	v.text("kMSKeyArn", in.KMSKeyARN, maxARN, kmsKeyARN)
	v.list("layers", in.Layers, 5, maxARN)
	if v.maxLength("architectures", in.Architectures, len(in.Architectures), 1) {
		v.subset("architectures", in.Architectures, "x86_64", "arm64")
	}
	if v.maxLength("fileSystemConfigs", in.FileSystemConfigs, len(in.FileSystemConfigs), 1) {
		for _, c := range in.FileSystemConfigs {
			v.length("fileSystemConfigs.1.member.arn", c.ARN, 256)
			v.length("fileSystemConfigs.1.member.localMountPath", c.LocalMountPath, 160)
		}
	}
	code := valueOr(in.Code, in.codeSource)
	v.length("imageUri", code.ImageURI, maxARN)
	v.text("sourceKMSKeyArn", &code.SourceKMSKeyARN, maxARN, kmsKeyARN)
	if c := in.DeadLetterConfig; c != nil {
		v.length("deadLetterConfig.targetArn", c.TargetARN, maxDestination)
	}
	if c := in.EphemeralStorage; c != nil {
		v.between("ephemeralStorage.size", &c.Size, 512, 10_240)
	}
	if c := in.ImageConfig; c != nil {
		v.list("imageConfig.entryPoint", c.EntryPoint, 1500, maxAttributes)
		v.list("imageConfig.command", c.Command, 1500, maxAttributes)
		v.length("imageConfig.workingDirectory", c.WorkingDirectory, 1000)
	}
	if c := in.LoggingConfig; c != nil {
		v.oneOf("loggingConfig.logFormat", nonZero(c.LogFormat), "JSON", "Text")
		v.oneOf("loggingConfig.applicationLogLevel", nonZero(c.ApplicationLogLevel), "TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL")
		v.oneOf("loggingConfig.systemLogLevel", nonZero(c.SystemLogLevel), "DEBUG", "INFO", "WARN")
		v.length("loggingConfig.logGroup", c.LogGroup, 512)
	}
	if c := in.SnapStart; c != nil {
		v.oneOf("snapStart.applyOn", nonZero(c.ApplyOn), "PublishedVersions", "None")
	}
	if c := in.TracingConfig; c != nil {
		v.oneOf("tracingConfig.mode", nonZero(c.Mode), "Active", "PassThrough")
	}
	if c := in.VPCConfig; c != nil {
		v.list("vpcConfig.subnetIds", c.SubnetIDs, 16, 1024)
		v.list("vpcConfig.securityGroupIds", c.SecurityGroupIDs, 5, 1024)
	}
	return v
}

// checkSupported rejects the options whose callers would rely on a behavior that Holdfast lacks.
func (in *functionInput) checkSupported() error {
	for _, member := range []struct {
		name  string
		given present
	}{
		{"CapacityProviderConfig", in.CapacityProviderConfig},
		{"CodeSigningConfigArn", in.CodeSigningConfigARN != ""},
		{"DurableConfig", in.DurableConfig},
		{"PublishTo", in.PublishTo},
		{"TenancyConfig", in.TenancyConfig},
	} {
		if member.given {
			return errInvalidParameter.With("Holdfast does not support " + member.name + ", because it runs no code. Remove that option.")
		}
	}
	return nil
}

// check validates the variables. Unlike AWS's errors, these never quote them.
func (e *environment) check() error {
	size := 0
	for name, value := range e.Variables {
		if size += len(name) + len(value); !variableName.MatchString(name) {
			return errInvalidParameter.With("The name of an environment variable must begin with a letter, and have only letters, digits and underscores.")
		}
	}
	if size > maxEnvironment {
		return errInvalidParameter.With(fmt.Sprintf("The environment variables have %d bytes, which exceeds the limit of %d.", size, maxEnvironment))
	}
	return nil
}

func (c functionLogging) withDefaults(name string) functionLogging {
	c.LogFormat, c.LogGroup = cmp.Or(c.LogFormat, "Text"), cmp.Or(c.LogGroup, "/aws/lambda/"+name)
	if c.LogFormat == "JSON" {
		c.ApplicationLogLevel, c.SystemLogLevel = cmp.Or(c.ApplicationLogLevel, "INFO"), cmp.Or(c.SystemLogLevel, "INFO")
	}
	return c
}

// configure overwrites the configuration with the members of the request. An empty value removes an option.
func (d *definition) configure(in *functionInput) error {
	d.RoleARN = valueOr(in.Role, d.RoleARN)
	if in.Timeout != nil {
		d.Timeout = time.Duration(*in.Timeout) * time.Second
	}
	if c := in.DeadLetterConfig; c != nil {
		d.DeadLetterARN = c.TargetARN
	}
	d.Runtime, d.Handler = valueOr(in.Runtime, d.Runtime), valueOr(in.Handler, d.Handler)
	d.Description, d.KMSKeyARN = valueOr(in.Description, d.Description), valueOr(in.KMSKeyARN, d.KMSKeyARN)
	d.MemorySize, d.EphemeralStorage = valueOr(in.MemorySize, d.MemorySize), valueOr(in.EphemeralStorage, d.EphemeralStorage)
	if in.Layers != nil {
		d.Layers = nil
		for _, arn := range in.Layers {
			d.Layers = append(d.Layers, layer{arn})
		}
	}
	if in.FileSystemConfigs != nil {
		d.FileSystemConfigs = in.FileSystemConfigs
	}
	if c := in.ImageConfig; c != nil {
		d.ImageConfigResponse = onlyIf(len(c.EntryPoint)+len(c.Command)+len(c.WorkingDirectory) > 0, &imageConfigResponse{*c})
	}
	if c := in.LoggingConfig; c != nil {
		d.LoggingConfig = c.withDefaults(d.Name)
	}
	if c := in.SnapStart; c != nil {
		d.SnapStart.ApplyOn = cmp.Or(c.ApplyOn, "None")
	}
	if c := in.TracingConfig; c != nil {
		d.TracingConfig.Mode = cmp.Or(c.Mode, "PassThrough")
	}
	if c := in.VPCConfig; c != nil {
		d.VPCConfig = onlyIf(len(c.SubnetIDs)+len(c.SecurityGroupIDs) > 0, c)
	}
	if c := in.Environment; c != nil {
		d.Environment = onlyIf(len(c.Variables) > 0, c)
		return c.check()
	}
	return nil
}

func onlyIf[T any](condition bool, p *T) *T {
	if condition {
		return p
	}
	return nil
}
