// Package ottlatest runs Ottla, a Kafka broker, for Go tests.
//
//	func TestBilling(t *testing.T) {
//		kafka := ottlatest.Start(t, ottlatest.Topic("orders", 3), ottlatest.Topic("paid", 1))
//		runMyApp(kafka.BootstrapServers())
//		kafka.Produce("orders", ottlatest.NewRecord{Key: "a", Value: Order{Total: 12}})
//		paid := kafka.AwaitRecords("paid", 1)
//		t.Log(paid[0].Text())
//	}
//
// The broker is a child process. Its command is the value of OTTLA_BINARY, or else what [Install] has installed, or
// else ottla on the PATH. It stops when the test process ends, even after kill -9.
//
// [Start] returns a [Kafka], whose methods fail the test on an error. [Launch] and [Kafka.Broker] return a [Broker], whose
// methods take a context and return an [*Error]. Use a Broker in TestMain, in other goroutines, and for calls that are
// expected to fail.
package ottlatest
