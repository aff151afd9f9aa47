package ottlatest

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// EventKind is the kind of an [Event].
type EventKind string

// The kinds of events, which docs/events.md describes.
const (
	EventTopicCreated             EventKind = "topic-created"
	EventTopicDeleted             EventKind = "topic-deleted"
	EventMemberJoined             EventKind = "member-joined"
	EventMemberLeft               EventKind = "member-left"
	EventMemberTimedOut           EventKind = "member-timed-out"
	EventRebalance                EventKind = "rebalance"
	EventRecordRejected           EventKind = "record-rejected"
	EventRequestRejected          EventKind = "request-rejected"
	EventOffsetOutOfRange         EventKind = "offset-out-of-range"
	EventLockExpired              EventKind = "lock-expired"
	EventRecordArchived           EventKind = "record-archived"
	EventDeadLetterFailed         EventKind = "dead-letter-failed"
	EventTransactionAborted       EventKind = "transaction-aborted"
	EventProducerFenced           EventKind = "producer-fenced"
	EventTransactionalIDExpired   EventKind = "transactional-id-expired"
	EventOffsetsExpired           EventKind = "offsets-expired"
	EventLeaderChanged            EventKind = "leader-changed"
	EventSchemaRejected           EventKind = "schema-rejected"
	EventLoginDenied              EventKind = "login-denied"
	EventAccessDenied             EventKind = "access-denied"
	EventClientThrottled          EventKind = "client-throttled"
	EventAddressUnreachable       EventKind = "address-unreachable"
	EventReset                    EventKind = "reset"
	EventInternalTopicUnavailable EventKind = "internal-topic-unavailable"
	EventStreamsGroupBlocked      EventKind = "streams-group-blocked"
	EventOldClient                EventKind = "old-client"
	EventFeatureUnavailable       EventKind = "feature-unavailable"
	EventFaultHit                 EventKind = "fault-hit"
)

// Event is something that happened in a broker, with its cause. Assert on Kind, Setting and Details, because messages may
// change. Fields that do not apply are empty.
type Event struct {
	ID      string    `json:"id"`
	Kind    EventKind `json:"kind"`
	Message string    `json:"message"`
	// Count is the number of occurrences, from FirstTime to Time. It is above 1 if a client retried.
	Count           int       `json:"count"`
	FirstTime       time.Time `json:"-"`
	Time            time.Time `json:"-"`
	NodeID          int       `json:"nodeId"`
	Topic           string    `json:"topic"`
	Group           string    `json:"group"`
	TransactionalID string    `json:"transactionalId"`
	ClientID        string    `json:"clientId"`
	// Error names the Kafka error that the client received.
	Error string `json:"error"`
	// Setting names the setting that caused the event.
	Setting string `json:"setting"`
	// Details holds the facts that are specific to the kind. Numbers have the type float64.
	Details map[string]any `json:"details"`
}

// UnmarshalJSON reads the form of the HTTP API.
func (e *Event) UnmarshalJSON(data []byte) error {
	type fields Event
	decoded := struct {
		*fields
		FirstTime int64 `json:"firstTime"`
		Time      int64 `json:"time"`
	}{fields: (*fields)(e)}
	err := json.Unmarshal(data, &decoded)
	e.FirstTime, e.Time = timeOf(decoded.FirstTime), timeOf(decoded.Time)
	return err
}

// String returns the event as one line of a log.
func (e Event) String() string {
	line := fmt.Sprintf("%s broker %d %s: %s", e.Time.Format("15:04:05.000"), e.NodeID, e.Kind, e.Message)
	if e.Count > 1 {
		line += fmt.Sprintf(" (%d times)", e.Count)
	}
	return line
}

// EventFilter selects events. All fields that are set must match.
type EventFilter struct {
	// Kinds matches an event of any of these kinds.
	Kinds           []EventKind
	Topic           string
	Group           string
	TransactionalID string
	ClientID        string
	NodeID          *int
	Since           time.Time
	// After is the Cursor of an earlier page.
	After string
	// Limit returns only this many events, the newest ones.
	Limit int
	// Wait is how long to wait if no event matches yet. The result is empty if none arrives.
	Wait time.Duration
}

// EventPage holds events, oldest first.
type EventPage struct {
	Events []Event `json:"events"`
	// Cursor continues with the events that follow.
	Cursor string `json:"cursor"`
	// Dropped is true if a broker has discarded older events that would have matched.
	Dropped bool `json:"dropped"`
	// Unreachable lists the brokers that did not respond.
	Unreachable []int `json:"unreachable"`
}

// Events returns the recent events that match. To follow new events, call it in a loop with After and Wait.
func (b *Broker) Events(ctx context.Context, filter EventFilter) (EventPage, error) {
	return fetch[EventPage](ctx, b, get("events").waiting(filter.Wait).withQuery(query{
		"kind":            filter.Kinds,
		"topic":           filter.Topic,
		"group":           filter.Group,
		"transactionalId": filter.TransactionalID,
		"clientId":        filter.ClientID,
		"nodeId":          filter.NodeID,
		"since":           epochMs(filter.Since),
		"after":           filter.After,
		"limit":           filter.Limit,
		"waitMs":          durationMs(filter.Wait),
	}))
}
