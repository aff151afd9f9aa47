package ottlatest

import (
	"context"
	"time"
)

// Info identifies the broker that serves the control API.
type Info struct {
	Name      string `json:"name"`
	Version   string `json:"version"`
	ClusterID string `json:"clusterId"`
	NodeID    int    `json:"nodeId"`
	// Incarnation changes when the broker restarts.
	Incarnation      string   `json:"incarnation"`
	Principal        string   `json:"principal"`
	SecurityProtocol string   `json:"securityProtocol"`
	SASLMechanisms   []string `json:"saslMechanisms"`
	// OpenAPI is the path of the API's description.
	OpenAPI string `json:"openapi"`
}

// ClusterStatus describes the brokers and the controllers.
type ClusterStatus struct {
	Brokers     []BrokerStatus `json:"brokers"`
	Controllers []int          `json:"controllers"`
	// ActiveController is nil if the metadata quorum has no leader.
	ActiveController *int `json:"activeController"`
	Ephemeral        bool `json:"ephemeral"`
	ResetEnabled     bool `json:"resetEnabled"`
	MayAlter         bool `json:"mayAlter"`
	// EmulatedRelease is the release of Apache Kafka that the brokers emulate, or nil.
	EmulatedRelease *string `json:"emulatedRelease"`
	// KDCEnabled reports whether there is a test KDC, even if it is stopped.
	KDCEnabled bool `json:"kdcEnabled"`
}

// BrokerStatus describes a registered broker.
type BrokerStatus struct {
	NodeID int    `json:"nodeId"`
	Host   string `json:"host"`
	Port   int    `json:"port"`
	Rack   string `json:"rack"`
	// State is running, down, or unreachable if the broker does not respond but is not fenced yet.
	State string `json:"state"`
	// LocalState is running, down, paused or isolated. It is empty without the [Brokers] option.
	LocalState string `json:"localState"`
	// Traffic is nil unless the broker is running.
	Traffic *BrokerTraffic `json:"traffic"`
}

// BrokerTraffic counts the traffic of clients since the broker started.
type BrokerTraffic struct {
	RecordsIn int64 `json:"recordsIn"`
	BytesIn   int64 `json:"bytesIn"`
	BytesOut  int64 `json:"bytesOut"`
}

// PartitionState holds the leader and the replicas of a partition.
type PartitionState struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Internal  bool   `json:"internal"`
	// Leader is nil if the partition has none.
	Leader   *int  `json:"leader"`
	Replicas []int `json:"replicas"`
	ISR      []int `json:"isr"`
}

// Info identifies the broker and its version.
func (b *Broker) Info(ctx context.Context) (Info, error) { return fetch[Info](ctx, b, get()) }

// Cluster describes the brokers and the controllers.
func (b *Broker) Cluster(ctx context.Context) (ClusterStatus, error) {
	return fetch[ClusterStatus](ctx, b, get("cluster"))
}

// Partitions returns the leader and the ISR of every partition.
func (b *Broker) Partitions(ctx context.Context) ([]PartitionState, error) {
	return fetch[[]PartitionState](ctx, b, get("partitions"))
}

// LeaderOf returns the ID of a partition's leader. It waits, up to the [WaitTimeout] option, while the partition has no
// leader or its leader is a broker that this Broker has killed, paused or isolated.
func (b *Broker) LeaderOf(ctx context.Context, topic string, partition int) (int, error) {
	for deadline := time.Now().Add(b.waitTimeout); ; time.Sleep(50 * time.Millisecond) {
		leader, err := b.currentLeader(ctx, topic, partition)
		if err != nil {
			return 0, err
		}
		if leader != nil && !b.isDisrupted(*leader) {
			return *leader, nil
		}
		if time.Now().After(deadline) {
			return 0, newError(CodeTimeout, nil, "Partition %d of topic %q has no live leader after %v.", partition, topic, b.waitTimeout)
		}
	}
}

func (b *Broker) currentLeader(ctx context.Context, topic string, partition int) (*int, error) {
	states, err := b.Partitions(ctx)
	if err != nil {
		return nil, err
	}
	for _, state := range states {
		if state.Topic == topic && state.Partition == partition {
			return state.Leader, nil
		}
	}
	return nil, newError(CodeNotFound, nil, "There is no partition %d of topic %q.", partition, topic)
}
