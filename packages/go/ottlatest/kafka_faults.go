package ottlatest

import "context"

// Fault installs a fault, which affects the matching requests of Kafka clients.
func (k *Kafka) Fault(rule FaultRule) *Fault {
	k.t.Helper()
	status, err := k.broker.AddFault(context.Background(), rule)
	k.check(err)
	return &Fault{ID: status.ID, kafka: k}
}

// Fault is a fault that [Kafka.Fault] installed. Its methods call t.Fatal on an error.
type Fault struct {
	ID    string
	kafka *Kafka
}

// AwaitHit waits for the first hit. After a timeout, the failure names the request that came closest.
func (f *Fault) AwaitHit() FaultStatus {
	f.kafka.t.Helper()
	status, err := f.kafka.broker.WaitForFault(context.Background(), f.ID, 0)
	f.kafka.check(err)
	return status
}

// Hits returns the number of hits so far, also after the fault has been removed.
func (f *Fault) Hits() int {
	f.kafka.t.Helper()
	status, err := f.kafka.broker.FaultStatus(context.Background(), f.ID)
	f.kafka.check(err)
	return status.Hits
}

// Release lets the requests that are held at this moment continue. The fault stays installed.
func (f *Fault) Release() {
	f.kafka.t.Helper()
	f.kafka.check(f.kafka.broker.ReleaseFault(context.Background(), f.ID))
}

// Remove removes the fault, and lets its held and delayed requests continue.
func (f *Fault) Remove() {
	f.kafka.t.Helper()
	f.kafka.check(f.kafka.broker.RemoveFault(context.Background(), f.ID))
}
