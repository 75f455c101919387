package workload

func queueWorkloads() []Workload {
	return []Workload{
		{Name: "standard", Weight: 4, New: newStandardLoad, Text: "consumers of a standard queue delete, extend, release, forget and come back late"},
		{Name: "fifo", Weight: 5, New: newFIFOLoad, Text: "FIFO groups, duplicates on both sides of the window's end, and outdated handles"},
		{Name: "delay", Weight: 1, New: newDelayLoad, Text: "delays of the queue and of single messages, long enough to span a fault"},
		{Name: "dlq", Weight: 3, New: newDeadLetterLoad, Text: "consumers fail until messages are dead letters, standard and FIFO"},
		{Name: "move", Weight: 2, New: newMoveLoad, Text: "move tasks out of a dead-letter queue are started and cancelled"},
		{Name: "registry", Weight: 2, New: newRegistryLoad, Text: "queues are made, changed, read, listed and deleted, many calls at once"},
		{Name: "purge", Weight: 2, New: newPurgeLoad, Text: "queues in use are purged, or deleted and made anew"},
		{Name: "limits", Weight: 1, New: newLimitLoad, Text: "consumers fill the limit of messages in flight; long polls wait in vain"},
		{Name: "batch", Weight: 1, New: newBatchLoad, Text: "batches of sends, changes and deletes, some with an entry that must fail"},
		{Name: "reads", Weight: 2, New: newReadLoad, Text: "a tag is written and read through every node, also those that hang"},
	}
}
