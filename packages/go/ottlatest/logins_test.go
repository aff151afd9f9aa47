package ottlatest

import (
	"testing"
	"time"
)

func TestChangeLoginsSendsOnlyTheFieldsThatAreSet(t *testing.T) {
	t.Parallel()
	kafka := Start(t, User("alice", "secret"))
	kafka.ChangeLogins(LoginChange{SessionLifetime: Ptr(time.Minute)})
	equal(t, kafka.ChangeLogins(LoginChange{RefuseRenewals: Ptr(2)}).SessionLifetime, time.Minute)
	equal(t, kafka.ChangeLogins(LoginChange{SessionLifetime: Ptr(time.Duration(0))}).SessionLifetime, time.Duration(0))
	equal(t, kafka.Logins().RefuseRenewals, 2)
}
