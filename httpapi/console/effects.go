package console

import "holdfast.internal/httpapi/admin"

// attributeEffect explains a queue or topic attribute whose effective value may differ from the stored one.
func attributeEffect(name, value string) string {
	switch {
	case name == "KmsMasterKeyId", name == "KmsDataKeyReusePeriodSeconds":
		return "no effect, because Holdfast does not use KMS"
	case name == "InFlightLimit":
		return "the cluster's inflight-limit applies if it is lower"
	case name == "TracingConfig" && value == "Active":
		return "effective value: PassThrough, because Holdfast does not send traces to X-Ray"
	}
	return ""
}

// AttributeEffect extends attributeEffect for queues, whose effective encryption depends on how the nodes are run.
func (d *queueView) AttributeEffect(name, value string) string {
	switch {
	case name == "SqsManagedSseEnabled" && value == "true" && !d.encryptedAtRest:
		return "effective value: false, because not all nodes run with --encrypt"
	case name == "SqsManagedSseEnabled" && value == "false" && d.encryptedAtRest:
		return "effective value: true, because all nodes encrypt their data"
	}
	return attributeEffect(name, value)
}

// SettingEffect gives the effective value of a setting that another one overrides.
func (c *clusterData) SettingEffect(name string) string {
	return admin.SettingOverrides(c.Settings)[name]
}
