package ottlatest

// SCRAMMechanism is a SASL mechanism whose credentials the cluster stores.
type SCRAMMechanism string

// The SCRAM mechanisms that Kafka supports.
const (
	SCRAMSHA256 SCRAMMechanism = "SCRAM-SHA-256"
	SCRAMSHA512 SCRAMMechanism = "SCRAM-SHA-512"
)
