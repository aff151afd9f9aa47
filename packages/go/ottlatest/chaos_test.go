package ottlatest

import (
	"encoding/binary"
	"errors"
	"runtime"
	"slices"
	"testing"
	"time"
)

// commitUntilAFault commits growing offsets of "orders" for the group "billing".
func commitUntilAFault(t *testing.T, kafka *Kafka, chaos *Chaos) {
	connection := dial(t, kafka.Addrs()[0])
	errorCodeOf(connection, findCoordinatorKey, 0, kafkaString("billing"))
	none, zero, one := []byte{255, 255, 255, 255}, []byte{0, 0, 0, 0}, []byte{0, 0, 0, 1}
	var offset uint64
	eventually(t, "a fault has hit", func() bool {
		offset++
		// The commit has no generation, no member and no retention time.
		sendRequest(connection, offsetCommitKey, 2, slices.Concat(kafkaString("billing"), none, kafkaString(""), none, none,
			one, kafkaString("orders"), one, zero, binary.BigEndian.AppendUint64(nil, offset), kafkaString("")))
		// A crash may close the connection.
		_, _ = readResponse(connection)
		return chaos.Report().FaultCount > 0
	})
}

func TestAFailedCrashEndsChaos(t *testing.T) {
	for message, crash := range map[string]func(CrashMoment) error{
		"cannot restart probe": func(moment CrashMoment) error { return errors.New("cannot restart " + moment.ClientID) },
		"did not return":       func(CrashMoment) error { runtime.Goexit(); return nil },
	} {
		t.Run(message, func(t *testing.T) {
			kafka := useShared(t)
			chaos := kafka.Chaos(ChaosOptions{Seed: new(7), Kinds: []ChaosKind{ChaosCrash}, Crash: crash})
			commitUntilAFault(t, kafka, chaos)
			eventually(t, "chaos has stopped", func() bool { return chaos.Report().State == "stopped" })
			contains(t, errorOf(chaos.stop(StopChaosOptions{AfterFaults: 1000})).Error(), message)
		})
	}
}

func TestChaosEndsWithItsTest(t *testing.T) {
	options := ChaosOptions{Seed: new(0), Intensity: IntensityHarsh, Crash: func(CrashMoment) error { return nil }}
	t.Run("without a stop", func(t *testing.T) {
		chaos := useShared(t).Chaos(options)
		failsWith(t, errorOf(chaos.stop(StopChaosOptions{AfterFaults: -1})), CodeInvalidArgument)
		equal(t, chaos.Report().State, "running")
	})
	run := must(shared.ChaosStatus(ctx)).Run
	equal(t, []any{run.State, run.Seed, run.Intensity}, []any{"stopped", 0, IntensityHarsh})
	failsWith(t, errorOf(shared.StartChaos(ctx, options)), CodeInvalidArgument, "Kafka.Chaos")

	chaos := useShared(t).Chaos(options)
	failsWith(t, errorOf(chaos.stop(StopChaosOptions{AfterFaults: 1, Timeout: time.Millisecond})), CodeTimeout)
	equal(t, chaos.Stop().FaultCount, 0)
}

func TestExperimentsAreChosenUnlessTheSliceIsNil(t *testing.T) {
	kafka := useShared(t)
	planned := func(names []string) int {
		options := ChaosOptions{Experiments: names, Crash: func(CrashMoment) error { return nil }}
		return len(kafka.Chaos(options).Stop().Experiments)
	}
	equal(t, planned([]string{"commit-overtakes-output"}), 1)
	equal(t, planned([]string{}), 0)
	equal(t, planned(nil) > 0, true)
}

func TestVerifyDelivery(t *testing.T) {
	kafka := useShared(t)
	kafka.Produce("orders", NewRecord{Key: "a", Value: `{"id":1}`}, NewRecord{Key: "b", Value: `{"id":2}`})
	check := DeliveryCheck{From: []string{"orders"}, ID: ByExpression("value.id"), Filter: "value.id > 1"}
	failsWith(t, errorOf(shared.VerifyDelivery(ctx, check)), CodeDeliveryViolated)
	check.IDs = []string{"2", "2"}
	report := kafka.VerifyDelivery(check)
	equal(t, []int{report.Inputs, report.Excluded, report.Outputs, report.Repeated}, []int{1, 1, 2, 1})
	check.Guarantee = ExactlyOnce
	failsWith(t, errorOf(shared.VerifyDelivery(ctx, check)), CodeDeliveryViolated)
}
