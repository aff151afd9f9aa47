package ottlatest

import (
	"context"
	"encoding/json"
	"time"
)

// Always is the value of [FaultRule.Times] for a fault that is never exhausted.
const Always = -1

// DiskFault is a fault of the disk, which lasts until it is removed.
type DiskFault string

const (
	// DiskFull makes the writes of records fail.
	DiskFull DiskFault = "full"
	// DiskSlow delays each write of records by the rule's Delay.
	DiskSlow DiskFault = "slow"
)

// FaultRule selects requests of Kafka clients and says what happens to them. All matchers that are set must match. A rule
// without an effect only counts.
type FaultRule struct {
	// API is the name of a Kafka API, such as Produce. It and the next six fields are the matchers.
	API             string `json:"api,omitempty"`
	Topic           string `json:"topic,omitempty"`
	Partition       *int   `json:"partition,omitempty"`
	Group           string `json:"group,omitempty"`
	TransactionalID string `json:"transactionalId,omitempty"`
	ClientID        string `json:"clientId,omitempty"`
	NodeID          *int   `json:"nodeId,omitempty"`

	// Skip is the number of matching requests to let through first.
	Skip int `json:"skip,omitempty"`
	// Times is the number of requests to affect in the whole cluster, or [Always]. It defaults to 1.
	Times int `json:"-"`
	// After applies the request before the effect.
	After bool `json:"-"`

	// Error is the Kafka error to respond with, such as NOT_ENOUGH_REPLICAS.
	Error string `json:"error,omitempty"`
	// Disconnect closes the connection instead of responding.
	Disconnect bool          `json:"disconnect,omitempty"`
	Delay      time.Duration `json:"-"`
	// Hold holds the request until the fault is released or removed.
	Hold bool `json:"hold,omitempty"`
	// Disk allows no matcher but NodeID.
	Disk DiskFault `json:"disk,omitempty"`
}

type faultRuleFields FaultRule

type faultRuleJSON struct {
	faultRuleFields
	Times   any    `json:"times,omitempty"`
	When    string `json:"when,omitempty"`
	DelayMs *int64 `json:"delayMs,omitempty"`
}

// MarshalJSON writes the form of the HTTP API.
func (r FaultRule) MarshalJSON() ([]byte, error) {
	encoded := faultRuleJSON{faultRuleFields: faultRuleFields(r), DelayMs: durationMs(r.Delay)}
	if r.Times == Always {
		encoded.Times = "always"
	} else if r.Times != 0 {
		encoded.Times = r.Times
	}
	if r.After {
		encoded.When = "after"
	}
	return json.Marshal(encoded)
}

// UnmarshalJSON reads the form of the HTTP API.
func (r *FaultRule) UnmarshalJSON(data []byte) error {
	var decoded faultRuleJSON
	if err := json.Unmarshal(data, &decoded); err != nil {
		return err
	}
	*r = FaultRule(decoded.faultRuleFields)
	r.After = decoded.When == "after"
	if count, ok := decoded.Times.(float64); ok {
		r.Times = int(count)
	} else if decoded.Times == "always" {
		r.Times = Always
	}
	if decoded.DelayMs != nil {
		r.Delay = time.Duration(*decoded.DelayMs) * time.Millisecond
	}
	return nil
}

// FaultStatus describes an installed fault.
type FaultStatus struct {
	ID   string    `json:"id"`
	Rule FaultRule `json:"rule"`
	// State is active, exhausted or removed.
	State string `json:"state"`
	Hits  int    `json:"hits"`
	// Held is the number of requests that are being held.
	Held int `json:"held"`
	// NodeIDs lists the brokers on which the fault is in force. A broker that is down is not among them.
	NodeIDs []int `json:"nodeIds"`
	// NearestMiss describes the request that came closest to matching, until the first hit.
	NearestMiss string `json:"nearestMiss"`
}

// FaultChoices lists the names that a [FaultRule] accepts.
type FaultChoices struct {
	APIs   []FaultAPI `json:"apis"`
	Errors []string   `json:"errors"`
}

// FaultAPI is a Kafka API with the matchers that its requests support, apart from the client ID and the node ID.
type FaultAPI struct {
	Name     string   `json:"name"`
	Matchers []string `json:"matchers"`
}

// AddFault installs a fault.
func (b *Broker) AddFault(ctx context.Context, rule FaultRule) (FaultStatus, error) {
	return fetch[FaultStatus](ctx, b, post("faults").withBody(rule))
}

// Faults lists the installed faults with their hits.
func (b *Broker) Faults(ctx context.Context) ([]FaultStatus, error) {
	return fetch[[]FaultStatus](ctx, b, get("faults"))
}

// FaultStatus describes a fault, also after it has been removed.
func (b *Broker) FaultStatus(ctx context.Context, id string) (FaultStatus, error) {
	return fetch[FaultStatus](ctx, b, get("faults", id))
}

// WaitForFault waits for the first hit. With a timeout of 0, the [WaitTimeout] option applies.
func (b *Broker) WaitForFault(ctx context.Context, id string, timeout time.Duration) (FaultStatus, error) {
	return fetch[FaultStatus](ctx, b, post("faults", id, "wait").withTimeout(b.timeoutOr(timeout)))
}

// ReleaseFault lets the requests that are held at this moment continue. The fault stays installed.
func (b *Broker) ReleaseFault(ctx context.Context, id string) error {
	return b.run(ctx, post("faults", id, "release"))
}

// RemoveFault removes a fault, and lets its held and delayed requests continue.
func (b *Broker) RemoveFault(ctx context.Context, id string) error {
	return b.run(ctx, remove("faults", id))
}

// VerifyFaults fails if an installed fault was never hit, and names the request that came closest.
func (b *Broker) VerifyFaults(ctx context.Context) error {
	return b.run(ctx, post("faults", "verify"))
}

// FaultChoices returns the API and error names that a rule accepts.
func (b *Broker) FaultChoices(ctx context.Context) (FaultChoices, error) {
	return fetch[FaultChoices](ctx, b, get("fault-choices"))
}
