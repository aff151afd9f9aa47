package ottlatest

import (
	"context"
	"time"
)

// ChaosOptions describes a run of chaos. The zero value affects all clients with every kind that the cluster allows.
type ChaosOptions struct {
	// Seed fixes the schedule, as in new(7). It defaults to a random one.
	Seed *int `json:"seed,omitempty"`
	// ClientID, Group and Topic narrow the run to some clients.
	ClientID  string         `json:"clientId,omitempty"`
	Group     string         `json:"group,omitempty"`
	Topic     string         `json:"topic,omitempty"`
	Kinds     []ChaosKind    `json:"kinds,omitempty"`
	Intensity ChaosIntensity `json:"intensity,omitempty"`
	// Experiments runs only these, in this order, and no random faults, as in []string{"commit-overtakes-output"}.
	// An empty slice that is not nil only measures the commit interval.
	Experiments []string `json:"-"`
	// Crash kills the application without a clean shutdown, and starts it again. [Kafka.Chaos] calls it on another
	// goroutine. An error ends the run and fails the test.
	Crash func(CrashMoment) error `json:"-"`
	// ManualCrashes replaces Crash for a caller that alternates between [Broker.WaitForCrash] and [Broker.FinishCrash].
	ManualCrashes bool `json:"crash,omitempty"`
}

// StopChaosOptions says when chaos stops. The zero value stops it at once.
type StopChaosOptions struct {
	// AfterFaults waits until this many faults have hit.
	AfterFaults int
	// Timeout defaults to one minute. When it has passed, chaos stops and the call fails with [CodeTimeout].
	Timeout time.Duration
}

// StartChaos starts a seeded schedule of faults. Unlike [Kafka.Chaos], it takes no Crash function.
func (b *Broker) StartChaos(ctx context.Context, options ChaosOptions) (ChaosReport, error) {
	if options.Crash != nil {
		return ChaosReport{}, newError(CodeInvalidArgument, nil, "StartChaos does not call Crash. Use Kafka.Chaos, or ManualCrashes.")
	}
	// Without the pointer, omitempty would also leave out an empty slice.
	body := struct {
		ChaosOptions
		Experiments *[]string `json:"experiments,omitempty"`
	}{ChaosOptions: options}
	if options.Experiments != nil {
		body.Experiments = &options.Experiments
	}
	return fetch[ChaosReport](ctx, b, post("chaos").withBody(body))
}

// StopChaos ends a run, and returns when no fault is in force and no crash is in progress.
func (b *Broker) StopChaos(ctx context.Context, id string, options StopChaosOptions) (ChaosReport, error) {
	if options.Timeout == 0 {
		options.Timeout = time.Minute
	}
	body := map[string]any{"afterFaults": options.AfterFaults, "timeoutMs": durationMs(options.Timeout)}
	return fetch[ChaosReport](ctx, b, post("chaos", id, "stop").withBody(body).waiting(options.Timeout))
}
