package workload

func topicWorkloads() []Workload {
	return []Workload{
		{Name: "sns-sqs", Weight: 2, Topics: true, New: newFanOutLoad, Text: "a topic fans out to queues while filters change and subscriptions are added and removed"},
		{Name: "sns-http", Weight: 2, Topics: true, Listens: true, New: newEndpointLoad, Text: "a topic posts to endpoints that fail, reject, flap, hang and respond slowly"},
		{Name: "sns-fifo", Weight: 2, Topics: true, New: newFIFOTopicLoad, Text: "a FIFO topic with duplicates, and a subscriber that lags"},
		{Name: "sns-registry", Weight: 2, Topics: true, New: newTopicRegistryLoad, Text: "topics and subscriptions are created, updated, read, listed and deleted"},
	}
}
