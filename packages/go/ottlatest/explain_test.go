package ottlatest

import (
	"strings"
	"testing"
	"time"
)

func TestExplainReturnsTheFindingsOfAGroup(t *testing.T) {
	kafka := useShared(t)
	for _, group := range []string{"crm", "other"} {
		kafka.SeekGroup(group, SeekOptions{To: Earliest(), Topic: "prices"})
	}
	findings := kafka.Explain(ExplainOptions{Group: "crm"}).Findings
	equal(t, len(findings), 1)
	equal(t, findings[0].Cause, "no-members")
	contains(t, kafka.Explain(ExplainOptions{}).Text, findings[0].Message, `"other"`)
}

func TestAFailedTestLogsItsReportIfThatIsAvailable(t *testing.T) {
	if isChild() {
		broker := must(Launch(ctx, Topic("prices", 1, Seed(NewRecord{Value: 4}))))
		defer broker.Stop()
		t.Run("with a group", func(t *testing.T) {
			kafka := broker.Use(t)
			kafka.Produce("orders", NewRecord{Value: 1})
			kafka.SeekGroup("crm", SeekOptions{To: Earliest(), Topic: "prices"})
			kafka.Fault(FaultRule{API: "Produce", Topic: "misspelled", Error: "NOT_ENOUGH_REPLICAS"})
			t.Fail()
		})
		t.Run("with a timed-out wait", func(t *testing.T) {
			kafka := broker.Use(t)
			kafka.Produce("orders", NewRecord{Value: 1}, NewRecord{Value: 2})
			kafka.RecordsWith("orders", RecordsOptions{AtLeast: 3, Timeout: time.Millisecond})
		})
		t.Run("after the reset", func(t *testing.T) {
			broker.Use(t)
			t.Fail()
		})
		t.Run("without a broker", func(t *testing.T) {
			broker.Use(t)
			_ = broker.Stop()
			t.Fail()
		})
		t.Log("The test has ended.")
		return
	}
	t.Parallel()
	output, _ := asChild(t).CombinedOutput()
	contains(t, string(output), `Problem: Group "crm"`, "Written since this test began: orders +1, prices +0",
		`"misspelled"`, "was never hit", "Ottla's report is not available.", "The test has ended.")
	equal(t, strings.Count(string(output), `Problem: Group "crm"`), 1)
	equal(t, strings.Count(string(output), "Written since this test began: orders +2"), 1)
}

func TestAFailedTestWithoutAResetLogsOnlyItsOwnEvents(t *testing.T) {
	if isChild() {
		broker := must(Launch(ctx))
		defer broker.Stop()
		t.Run("passes", func(t *testing.T) { broker.For(t).Produce("other-topic", NewRecord{Value: 1}) })
		time.Sleep(2 * time.Millisecond) // Events are timed in milliseconds.
		t.Run("fails", func(t *testing.T) {
			broker.For(t).Produce("own-topic", NewRecord{Value: 1})
			t.Fail()
		})
		return
	}
	t.Parallel()
	output, _ := asChild(t).CombinedOutput()
	contains(t, string(output), "began: own-topic +1, other-topic +0")
	equal(t, strings.Contains(string(output), "topic other-topic"), false)
}

func TestAFailedTestLogsOnlyTheRelevantFindings(t *testing.T) {
	if isChild() {
		broker := must(Launch(ctx, Topic("prices", 1, Seed(NewRecord{Value: 4}))))
		defer broker.Stop()
		t.Run("with finished groups", func(t *testing.T) {
			kafka := broker.Use(t)
			for _, group := range []string{"a", "b", "c"} {
				kafka.SeekGroup(group, SeekOptions{To: Latest(), Topic: "prices"})
			}
			kafka.SeekGroup("crm", SeekOptions{To: Earliest(), Topic: "prices"})
			t.Fail()
		})
		return
	}
	t.Parallel()
	output, _ := asChild(t).CombinedOutput()
	contains(t, string(output), `Problem: Group "crm"`)
	equal(t, strings.Count(string(output), "committed everything"), 0)
}
