// Package metricquery evaluates CloudWatch queries against a metric store: statistics over periods, and a subset of
// metric math, SEARCH and Metrics Insights (SELECT). [Compile] serves GetMetricData, [CompileAlarm] serves alarm
// evaluation, and [Datapoints] serves GetMetricStatistics.
//
// A period is present, missing (known to have no data) or unknown. Anything computed from an unknown period is unknown:
// neither FILL nor the rule that a missing operand counts as 0 applies.
//
// Aggregation over time differs between alarms and API clients. For an alarm, one unknown minute makes its period
// unknown. Clients get the statistic of the known minutes, marked as incomplete, because otherwise a restart would hide
// a whole hour or day from them.
//
// Periods are given in seconds and computed in the store's minutes, which are shorter in tests.
package metricquery
