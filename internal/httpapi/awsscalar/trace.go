package awsscalar

// MaxTrace is the maximum length of a trace header in bytes. AWS documents no limit.
const MaxTrace = 1024
