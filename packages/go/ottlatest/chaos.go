package ottlatest

import (
	"context"
	"encoding/json"
	"time"
)

// ChaosKind is a kind of fault that chaos causes.
type ChaosKind string

// The kinds of faults. ChaosLeaderChange and ChaosBrokerRestart need a cluster, and ChaosCrash needs [ChaosOptions.Crash].
const (
	ChaosError           ChaosKind = "error"
	ChaosLostResponse    ChaosKind = "lost-response"
	ChaosDelay           ChaosKind = "delay"
	ChaosDisconnect      ChaosKind = "disconnect"
	ChaosThrottle        ChaosKind = "throttle"
	ChaosRebalance       ChaosKind = "rebalance"
	ChaosExpireMember    ChaosKind = "expire-member"
	ChaosCoordinatorMove ChaosKind = "coordinator-move"
	ChaosLeaderChange    ChaosKind = "leader-change"
	ChaosBrokerRestart   ChaosKind = "broker-restart"
	ChaosCrash           ChaosKind = "crash"
)

// ChaosIntensity says how often faults hit.
type ChaosIntensity string

// The intensities. The default is IntensityNormal, which suits a test.
const (
	IntensityGentle ChaosIntensity = "gentle"
	IntensityNormal ChaosIntensity = "normal"
	IntensityHarsh  ChaosIntensity = "harsh"
)

// ChaosOptions describes a run of chaos. The zero value affects all clients with every kind that the cluster allows.
type ChaosOptions struct {
	// Seed fixes the schedule, as in Ptr(7). It defaults to a random one.
	Seed *int `json:"seed,omitempty"`
	// ClientID, Group and Topic narrow the run to some clients.
	ClientID  string         `json:"clientId,omitempty"`
	Group     string         `json:"group,omitempty"`
	Topic     string         `json:"topic,omitempty"`
	Kinds     []ChaosKind    `json:"kinds,omitempty"`
	Intensity ChaosIntensity `json:"intensity,omitempty"`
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

// CrashMoment is a moment at which a crash would do the most harm. The broker holds the application there.
type CrashMoment struct {
	Number      int    `json:"number"`
	Description string `json:"description"`
	ClientID    string `json:"clientId"`
	Group       string `json:"group"`
}

// CrashWait is the result of [Broker.WaitForCrash].
type CrashWait struct {
	// Moment is nil if none came in time, or if chaos has stopped.
	Moment  *CrashMoment `json:"moment"`
	Running bool         `json:"running"`
}

// ChaosFault is a fault that hit.
type ChaosFault struct {
	Number      int       `json:"number"`
	Time        time.Time `json:"-"`
	Kind        ChaosKind `json:"kind"`
	Description string    `json:"description"`
	// Rule has the same effect in [Kafka.Fault]. It is nil if another call has that effect.
	Rule *FaultRule `json:"rule"`
	// Call is a JavaScript statement that has the same effect.
	Call string `json:"call"`
}

// UnmarshalJSON reads the form of the HTTP API.
func (f *ChaosFault) UnmarshalJSON(data []byte) error {
	type fields ChaosFault
	decoded := struct {
		*fields
		TimeMs int64 `json:"time"`
	}{fields: (*fields)(f)}
	err := json.Unmarshal(data, &decoded)
	f.Time = timeOf(decoded.TimeMs)
	return err
}

// ChaosReport describes a run of chaos.
type ChaosReport struct {
	ID string `json:"id"`
	// State is running or stopped.
	State      string         `json:"state"`
	Seed       int            `json:"seed"`
	ClientID   string         `json:"clientId"`
	Group      string         `json:"group"`
	Topic      string         `json:"topic"`
	Kinds      []ChaosKind    `json:"kinds"`
	Intensity  ChaosIntensity `json:"intensity"`
	StartTime  time.Time      `json:"-"`
	FaultCount int            `json:"faultCount"`
	// Faults holds the latest 1,000 faults that hit, oldest first.
	Faults []ChaosFault `json:"faults"`
}

// UnmarshalJSON reads the form of the HTTP API.
func (r *ChaosReport) UnmarshalJSON(data []byte) error {
	type fields ChaosReport
	decoded := struct {
		*fields
		StartTimeMs int64 `json:"startTime"`
	}{fields: (*fields)(r)}
	err := json.Unmarshal(data, &decoded)
	r.StartTime = timeOf(decoded.StartTimeMs)
	return err
}

// ChaosStatus is the state of chaos in a cluster.
type ChaosStatus struct {
	// Run is the current run, or else the last one since the last reset, or nil.
	Run            *ChaosReport `json:"run"`
	AvailableKinds []ChaosKind  `json:"availableKinds"`
}

// StartChaos starts a seeded schedule of faults. Unlike [Kafka.Chaos], it takes no Crash function.
func (b *Broker) StartChaos(ctx context.Context, options ChaosOptions) (ChaosReport, error) {
	if options.Crash != nil {
		return ChaosReport{}, newError(CodeInvalidArgument, nil, "StartChaos does not call Crash. Use Kafka.Chaos, or ManualCrashes.")
	}
	return fetch[ChaosReport](ctx, b, post("chaos").withBody(options))
}

// ChaosStatus returns the latest run, and the kinds that the cluster allows.
func (b *Broker) ChaosStatus(ctx context.Context) (ChaosStatus, error) {
	return fetch[ChaosStatus](ctx, b, get("chaos"))
}

// ChaosReport describes a run, also after it has stopped.
func (b *Broker) ChaosReport(ctx context.Context, id string) (ChaosReport, error) {
	return fetch[ChaosReport](ctx, b, get("chaos", id))
}

// StopChaos ends a run, and returns when no fault is in force and no crash is in progress.
func (b *Broker) StopChaos(ctx context.Context, id string, options StopChaosOptions) (ChaosReport, error) {
	if options.Timeout == 0 {
		options.Timeout = time.Minute
	}
	body := map[string]any{"afterFaults": options.AfterFaults, "timeoutMs": durationMs(options.Timeout)}
	return fetch[ChaosReport](ctx, b, post("chaos", id, "stop").withBody(body).waiting(options.Timeout))
}

// WaitForCrash waits for a moment to crash the application. With a timeout of 0, the [WaitTimeout] option applies.
func (b *Broker) WaitForCrash(ctx context.Context, id string, timeout time.Duration) (CrashWait, error) {
	return fetch[CrashWait](ctx, b, post("chaos", id, "wait").withTimeout(b.timeoutOr(timeout)))
}

// FinishCrash reports that the application has been killed and restarted at the moment with this number.
func (b *Broker) FinishCrash(ctx context.Context, id string, number int) error {
	return b.run(ctx, post("chaos", id, "crashed").withBody(map[string]int{"number": number}))
}
