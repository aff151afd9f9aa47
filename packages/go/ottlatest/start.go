package ottlatest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	markTimeout   = 2 * time.Second
	reportTimeout = 30 * time.Second
)

// Start starts a broker for one test, and stops it when the test and its subtests have ended. If the test has failed, the
// broker's report is logged first.
func Start(t testing.TB, options ...Option) *Kafka {
	t.Helper()
	broker, err := Launch(context.Background(), options...)
	if err != nil {
		t.Fatal(err)
	}
	kafka, start := &Kafka{t: t, broker: broker}, broker.markStart()
	t.Cleanup(func() {
		t.Helper()
		kafka.reportFailure(start)
		if err := broker.Stop(); err != nil {
			t.Error(err)
		}
	})
	return kafka
}

// Use lends a shared broker to a test. It restores the brokers that an earlier test killed, paused or isolated, and resets
// the data. If the test fails, the broker's report is logged.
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

// For binds the broker to a test or a subtest, without a reset. If the test fails, the broker's report on the time since
// this call is logged.
func (b *Broker) For(t testing.TB) *Kafka {
	t.Helper()
	return b.bind(t, b.markStart())
}

// markStart marks the start of a test in the broker, because the test's clock may be fake. A broker that
// does not respond must not fail or stall the test, so the cursor then has the test's own time.
func (b *Broker) markStart() string {
	byTime := fmt.Sprintf("t%d", time.Now().UnixMilli())
	ctx, cancel := context.WithTimeout(context.Background(), markTimeout)
	defer cancel()
	mark, err := b.Mark(ctx)
	if err != nil {
		return byTime
	}
	return mark.Cursor
}

func (b *Broker) bind(t testing.TB, after string) *Kafka {
	t.Helper()
	kafka := &Kafka{t: t, broker: b}
	t.Cleanup(func() {
		t.Helper()
		kafka.reportFailure(after)
	})
	return kafka
}

func (k *Kafka) reportFailure(after string) {
	k.t.Helper()
	if !k.t.Failed() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), reportTimeout)
	defer cancel()
	report, err := k.broker.Report(ctx, ReportOptions{After: after})
	if err != nil {
		k.t.Logf("Ottla's report is not available. %v", err)
		return
	}
	// The error of a timed-out wait has some of the lines already.
	lines := slices.DeleteFunc(strings.Split(report.Text, "\n"), func(line string) bool { return strings.Contains(k.failure, line) })
	k.t.Logf("Ottla's report:\n%s", strings.Join(lines, "\n"))
}
