package ottlatest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	loggedEventsMax = 50
	cursorTimeout   = 2 * time.Second
	eventsTimeout   = 30 * time.Second
	explainTimeout  = 5 * time.Second
	// A call for the events after this time returns only a cursor, and does not wait for a broker that hangs.
	farFutureMs = 1e14
)

// Start starts a broker for one test, and stops it when the test and its subtests have ended. If the test has failed, the
// broker's events and findings are logged first.
func Start(t testing.TB, options ...Option) *Kafka {
	t.Helper()
	broker, err := Launch(context.Background(), options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		t.Helper()
		broker.reportFailure(t, "")
		if err := broker.Stop(); err != nil {
			t.Error(err)
		}
	})
	return &Kafka{t, broker}
}

// Use lends a shared broker to a test. It restores the brokers that an earlier test killed, paused or isolated, and resets
// the data. If the test fails, the broker's events and findings are logged.
//
// A reset would delete the records of any other running test, so Use fails if one has the broker. Parallel tests should call
// [Start], or use topics of their own through [Broker.For]. After [Connect], Use waits for the test of another process on this
// machine, such as that of another package.
func (b *Broker) Use(t testing.TB) *Kafka {
	t.Helper()
	return b.UseWith(t, ResetOptions{})
}

// UseWith is like [Broker.Use], with options for the reset.
func (b *Broker) UseWith(t testing.TB, options ResetOptions) *Kafka {
	t.Helper()
	b.reserve(t)
	kafka := b.bind(t, "")
	// After Connect, the brokers may not form a local cluster, and then no test can have disrupted them.
	if err := b.Recover(context.Background()); !hasCode(err, CodeNotEnabled) {
		kafka.check(err)
	}
	kafka.check(b.Reset(context.Background(), options))
	return kafka
}

// For binds the broker to a test or a subtest, without a reset. If the test fails, the broker's findings and its events since
// this call are logged.
func (b *Broker) For(t testing.TB) *Kafka {
	t.Helper()
	return b.bind(t, b.eventCursor())
}

// eventCursor marks the start of a test in the broker's order of events, because the test's clock may be fake. A broker that
// does not respond must not fail or stall the test, so the cursor then has the test's own time.
func (b *Broker) eventCursor() string {
	byTime := fmt.Sprintf("t%d", time.Now().UnixMilli())
	ctx, cancel := context.WithTimeout(context.Background(), cursorTimeout)
	defer cancel()
	page, err := b.Events(ctx, EventFilter{Since: time.UnixMilli(farFutureMs)})
	if err != nil {
		return byTime
	}
	return page.Cursor
}

func (b *Broker) bind(t testing.TB, after string) *Kafka {
	t.Helper()
	t.Cleanup(func() {
		t.Helper()
		b.reportFailure(t, after)
	})
	return &Kafka{t, b}
}

func (b *Broker) reportFailure(t testing.TB, after string) {
	t.Helper()
	if !t.Failed() {
		return
	}
	b.logEvents(t, after)
	b.logFindings(t)
}

// logFindings leaves out an explanation that fails or is slow, so that it cannot hide the test's own failure.
func (b *Broker) logFindings(t testing.TB) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), explainTimeout)
	defer cancel()
	explanation, err := b.Explain(ctx, ExplainOptions{Relevant: new(true)})
	if err == nil && explanation.Text != "" {
		t.Logf("Ottla's findings:\n%s", explanation.Text)
	} else if err != nil && ctx.Err() != nil {
		t.Logf("Ottla's search for a cause did not finish within %.0f s. The machine may be overloaded, or a broker may not respond.", explainTimeout.Seconds())
	}
}

func (b *Broker) logEvents(t testing.TB, after string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), eventsTimeout)
	defer cancel()
	page, err := b.Events(ctx, EventFilter{After: after, Limit: loggedEventsMax})
	switch {
	case err != nil:
		t.Logf("Ottla's events are not available: %v", err)
	case len(page.Events) == 0:
		t.Log("Ottla has recorded no events.")
	default:
		var report strings.Builder
		for _, event := range page.Events {
			fmt.Fprintf(&report, "\n%v", event)
		}
		t.Logf("Ottla's latest events:%s", &report)
	}
}
