package ottlatest

import (
	"crypto/tls"
	"testing"
)

// Kafka is a broker or a cluster that is bound to a test. Its methods call t.Fatal on an error, so they must run on the
// test's own goroutine. In a subtest, use kafka.Broker().For(t).
type Kafka struct {
	t      testing.TB
	broker *Broker
	// failure is the text of the error that ended the test.
	failure string
}

// Broker returns the same broker with methods that take a context and return errors. It also has the less common calls and
// options.
func (k *Kafka) Broker() *Broker { return k.broker }

// BootstrapServers returns the addresses of all brokers, separated by commas.
func (k *Kafka) BootstrapServers() string { return k.broker.BootstrapServers() }

// Addrs returns the addresses of all brokers as a slice, which is what franz-go, Sarama and kafka-go take.
func (k *Kafka) Addrs() []string { return k.broker.Addrs() }

// TLSConfig returns a new client configuration that trusts the broker, or nil without the [TLS] option.
func (k *Kafka) TLSConfig() *tls.Config { return k.broker.TLSConfig() }

// ClientSettings returns the security settings for a Kafka client.
func (k *Kafka) ClientSettings() ClientSettings { return k.broker.ClientSettings() }

// HTTPURL returns the address of the web console and the HTTP API.
func (k *Kafka) HTTPURL() string { return k.broker.HTTPURL() }

func (k *Kafka) check(err error) {
	k.t.Helper()
	if err != nil {
		k.failure = err.Error()
		k.t.Fatal(err)
	}
}
