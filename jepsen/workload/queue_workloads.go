package workload

func queueWorkloads() []Workload { return nil }
