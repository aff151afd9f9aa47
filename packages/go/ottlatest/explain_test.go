package ottlatest

import (
	"net/http"
	"net/http/httptest"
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

func TestAFailedTestLogsFindingsOnlyIfTheyAreAvailable(t *testing.T) {
	if isChild() {
		broker := must(Launch(ctx, Topic("prices", 1, Seed(NewRecord{Value: 4}))))
		defer broker.Stop()
		t.Run("with a group", func(t *testing.T) {
			broker.Use(t).SeekGroup("crm", SeekOptions{To: Earliest(), Topic: "prices"})
			t.Fail()
		})
		t.Run("after the reset", func(t *testing.T) {
			broker.Use(t)
			t.Fail()
		})
		silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
		defer silent.Close()
		(&Broker{ready: readyLine{ControlURL: silent.URL}, client: silent.Client()}).logFindings(t)
		t.Log("The test has ended.")
		return
	}
	t.Parallel()
	output, _ := asChild(t).CombinedOutput()
	contains(t, string(output), `Problem: Group "crm"`, "did not finish within 5 s", "The test has ended.")
	equal(t, strings.Count(string(output), "Ottla's findings:"), 1)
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
	contains(t, string(output), "own-topic")
	equal(t, strings.Contains(string(output), "other-topic"), false)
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
