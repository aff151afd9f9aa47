package ottlatest

import (
	"context"
	"errors"
	"maps"
)

// Kill ends a broker of a cluster as kill -9 would. It stays down until it is restarted.
func (b *Broker) Kill(ctx context.Context, nodeID int) error {
	return b.changeNode(ctx, nodeID, "kill", func() { b.disrupted[nodeID] = true })
}

// Restart starts a broker of a cluster again with its data. A running broker is stopped first.
func (b *Broker) Restart(ctx context.Context, nodeID int) error {
	return b.changeNode(ctx, nodeID, "restart", func() { delete(b.disrupted, nodeID) })
}

// Pause freezes a broker of a cluster, as a long garbage collection would, until it is healed.
func (b *Broker) Pause(ctx context.Context, nodeID int) error {
	return b.changeNode(ctx, nodeID, "pause", func() { b.disrupted[nodeID] = false })
}

// Isolate cuts a broker of a cluster off from the other brokers and from clients, until it is healed.
func (b *Broker) Isolate(ctx context.Context, nodeID int) error {
	return b.changeNode(ctx, nodeID, "isolate", func() { b.disrupted[nodeID] = false })
}

// Heal ends a pause or an isolation.
func (b *Broker) Heal(ctx context.Context, nodeID int) error {
	return b.changeNode(ctx, nodeID, "heal", func() {
		if isDown := b.disrupted[nodeID]; !isDown {
			delete(b.disrupted, nodeID)
		}
	})
}

func (b *Broker) changeNode(ctx context.Context, nodeID int, action string, record func()) error {
	if err := b.run(ctx, post("brokers", nodeID, action)); err != nil {
		return err
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	record()
	return nil
}

func (b *Broker) isDisrupted(nodeID int) bool {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	_, found := b.disrupted[nodeID]
	return found
}

// restoreNodes undoes every kill, pause and isolation. The calls are concurrent, because a broker may need the others to
// form a quorum before it serves.
func (b *Broker) restoreNodes(ctx context.Context) error {
	b.mutex.Lock()
	disrupted := maps.Clone(b.disrupted)
	b.mutex.Unlock()
	results := make(chan error)
	for nodeID, isDown := range disrupted {
		restore := b.Heal
		if isDown {
			restore = b.Restart
		}
		go func() { results <- restore(ctx, nodeID) }()
	}
	var err error
	for range disrupted {
		err = errors.Join(err, <-results)
	}
	return err
}
