package ottlatest

import (
	"context"
	"time"
)

// LeaderOf returns the ID of a partition's leader. It waits, up to the [WaitTimeout] option, while the partition has no
// leader or its leader has been killed, paused or isolated.
func (b *Broker) LeaderOf(ctx context.Context, topic string, partition int) (int, error) {
	for deadline := time.Now().Add(b.waitTimeout); ; time.Sleep(50 * time.Millisecond) {
		leader, err := b.currentLeader(ctx, topic, partition)
		if err != nil {
			return 0, err
		}
		if leader != nil {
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
	// A user who may not describe the cluster cannot have disrupted a broker either.
	cluster, _ := b.Cluster(ctx)
	for _, state := range states {
		if state.Topic == topic && state.Partition == partition {
			for _, each := range cluster.Brokers {
				if state.Leader != nil && each.NodeID == *state.Leader && each.LocalState != "" && each.LocalState != "running" {
					return nil, nil
				}
			}
			return state.Leader, nil
		}
	}
	return nil, newError(CodeNotFound, nil, "There is no partition %d of topic %q.", partition, topic)
}
