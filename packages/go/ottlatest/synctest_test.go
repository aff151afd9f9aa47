package ottlatest

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAFailedTestWithAFakeClockLogsOnlyItsOwnEvents(t *testing.T) {
	if isChild() {
		broker := must(Launch(ctx))
		defer broker.Stop()
		// A bubble's clock starts in the year 2000.
		for name, years := range map[string]time.Duration{"past": 0, "future": 100} {
			t.Run(name, func(t *testing.T) {
				must(broker.Produce(ctx, "other-"+name, NewRecord{Value: 1}))
				synctest.Test(t, func(t *testing.T) {
					time.Sleep(years * 365 * 24 * time.Hour)
					broker.For(t).Produce("own-"+name, NewRecord{Value: 1})
					time.Sleep(time.Hour)
					t.Fail()
				})
			})
		}
		return
	}
	t.Parallel()
	output, _ := asChild(t).CombinedOutput()
	contains(t, string(output), "topic own-past", "topic own-future", "own-past +1", "other-past +0")
	equal(t, strings.Contains(string(output), "topic other-"), false)
}
