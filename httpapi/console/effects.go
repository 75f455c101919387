package console

import "holdfast.internal/httpapi/admin"

// attributeEffect explains a queue or topic attribute whose effective value may differ from the stored one.
func attributeEffect(name, value string) string {
	switch {
	case name == "SqsManagedSseEnabled" && value == "true":
		return "effective value: false, because Holdfast does not encrypt messages at rest"
	case name == "KmsMasterKeyId", name == "KmsDataKeyReusePeriodSeconds":
		return "no effect, because Holdfast does not encrypt messages at rest"
	case name == "InFlightLimit":
		return "the cluster's inflight-limit applies if it is lower"
	case name == "TracingConfig" && value == "Active":
		return "effective value: PassThrough, because Holdfast does not send traces to X-Ray"
	}
	return ""
}

// SettingEffect gives the effective value of a setting that another one overrides.
func (c *clusterData) SettingEffect(name string) string {
	return admin.SettingOverrides(c.Settings)[name]
}
