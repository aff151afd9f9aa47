package ottlatest

import "context"

// VerifyDelivery compares an application's output with its input, and fails the test if it breaks the guarantee.
func (k *Kafka) VerifyDelivery(check DeliveryCheck) DeliveryReport {
	k.t.Helper()
	report, err := k.broker.VerifyDelivery(context.Background(), check)
	k.check(err)
	return report
}

// Advice lists what is risky in how the clients behave.
func (k *Kafka) Advice() []Advice {
	k.t.Helper()
	advice, err := k.broker.Advice(context.Background())
	k.check(err)
	return advice
}
