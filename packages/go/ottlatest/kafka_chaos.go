package ottlatest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const crashWait = 10 * time.Second

// Chaos is a run that [Kafka.Chaos] started. Its methods call t.Fatal on an error.
type Chaos struct {
	ID   string
	Seed int

	kafka      *Kafka
	hasStopped bool
	crashes    sync.WaitGroup
	// crashError may be read only when crashes is done.
	crashError error
}

// Chaos starts a seeded schedule of the faults that a healthy production cluster also has. It stops when the test ends at
// the latest, and a failed test logs its seed.
func (k *Kafka) Chaos(options ChaosOptions) *Chaos {
	k.t.Helper()
	crash := options.Crash
	if crash != nil {
		options.Crash, options.ManualCrashes = nil, true
	}
	run, err := k.broker.StartChaos(context.Background(), options)
	k.check(err)
	c := &Chaos{ID: run.ID, Seed: run.Seed, kafka: k}
	if crash != nil {
		c.crashes.Add(1)
		go c.runCrashes(crash)
	}
	k.t.Cleanup(c.cleanUp)
	return c
}

// Report returns the faults that have hit so far. It also works after the run.
func (c *Chaos) Report() ChaosReport {
	c.kafka.t.Helper()
	report, err := c.kafka.broker.ChaosReport(context.Background(), c.ID)
	c.kafka.check(err)
	return report
}

// Stop ends the run, and returns when no fault is in force and no crash is in progress. It may be called again.
func (c *Chaos) Stop() ChaosReport {
	c.kafka.t.Helper()
	return c.StopWith(StopChaosOptions{})
}

// StopAfter waits up to a minute until this many faults have hit, and then stops.
func (c *Chaos) StopAfter(faults int) ChaosReport {
	c.kafka.t.Helper()
	return c.StopWith(StopChaosOptions{AfterFaults: faults})
}

// StopWith is [Chaos.Stop] with options.
func (c *Chaos) StopWith(options StopChaosOptions) ChaosReport {
	c.kafka.t.Helper()
	report, err := c.stop(options)
	c.kafka.check(err)
	return report
}

func (c *Chaos) stop(options StopChaosOptions) (ChaosReport, error) {
	report, err := c.kafka.broker.StopChaos(context.Background(), c.ID, options)
	// After an invalid argument the run continues, so the crashes would never end.
	if hasCode(err, CodeInvalidArgument) {
		return report, err
	}
	c.crashes.Wait()
	c.hasStopped = true
	return report, cmp.Or(c.crashError, err)
}

func (c *Chaos) cleanUp() {
	t := c.kafka.t
	t.Helper()
	if !c.hasStopped {
		if _, err := c.stop(StopChaosOptions{}); err != nil {
			t.Error(err)
		}
	}
	if t.Failed() {
		t.Logf("Chaos ran with seed %d.", c.Seed)
	}
}

// runCrashes and crashAt defer their last steps, because a t.Fatal in the callback ends the goroutine.
func (c *Chaos) runCrashes(crash func(CrashMoment) error) {
	defer c.crashes.Done()
	defer func() {
		if c.crashError != nil {
			// The test's own stop repeats this call, and reports the first failure.
			_, _ = c.kafka.broker.StopChaos(context.Background(), c.ID, StopChaosOptions{})
		}
	}()
	for c.crashError == nil {
		var wait CrashWait
		if wait, c.crashError = c.kafka.broker.WaitForCrash(context.Background(), c.ID, crashWait); !wait.Running {
			return
		}
		if wait.Moment != nil {
			c.crashAt(*wait.Moment, crash)
		}
	}
}

func (c *Chaos) crashAt(moment CrashMoment, crash func(CrashMoment) error) {
	err := errors.New("it did not return")
	defer func() {
		c.crashError = c.kafka.broker.FinishCrash(context.Background(), c.ID, moment.Number)
		if err != nil {
			c.crashError = fmt.Errorf("the Crash function failed: %w", err)
		}
	}()
	err = crash(moment)
}
