// Package checker judges a history: it finds what a broker must never do,
// whatever failed meanwhile.
//
// Every check is sound. An operation took effect at one unknown moment between
// its call and its return, one without a known answer at any moment from its
// call on, or never; a violation is reported only if no choice of these moments
// explains the history. So a report is a proof, and needs no second look.
//
// The clients of a history must not retry by themselves, and every body is sent
// once; a FIFO message that is sent again has the same deduplication id and another
// body. A receive is repeated as the same attempt only if it got no answer. Messages
// move from queue to queue in one direction, never in a circle, and retention is longer
// than the run.
//
// Most checks compare intervals. Short histories, of one queue's name or of a few
// messages of a FIFO group, are searched for a legal order by porcupine; a search that
// takes too long leaves the history undecided.
//
// Topics are judged by what their subscribers got: queues, each emptied by one client, and
// the harness's own endpoint. The checks of the cluster also use what no client sees: samples
// of the nodes' status, and their dumped logs.
//
// Nothing may be early. What is late is forgiven for Options.Slack, and for as long as
// faults lasted or the harness stood still meanwhile.
package checker
