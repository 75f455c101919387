package holdfasttest

// Resources is a flag for Start. The broker creates the queues, topics and other resources that the YAML
// file at path declares before Start returns. An invalid file or a rejected resource fails the test.
//
//	broker := holdfasttest.Start(t, holdfasttest.Resources("testdata/resources.yaml"))
func Resources(path string) string { return "--resources=" + path }
