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

	// UntilRestart ends the fault on a broker when that broker stops or restarts.
	UntilRestart bool `json:"untilRestart,omitempty"`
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

// AddFault installs a fault.
func (b *Broker) AddFault(ctx context.Context, rule FaultRule) (FaultStatus, error) {
	return fetch[FaultStatus](ctx, b, post("faults").withBody(rule))
}
