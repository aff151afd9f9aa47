package ottlatest

import (
	"net"
	"os"
	"testing"
	"time"
)

func TestKerberosStartsAKDCThatCanBeChanged(t *testing.T) {
	t.Parallel()
	kafka := Start(t, Brokers(3), Kerberos(), User("alice", "secret"))
	files := kafka.Kerberos()
	alice := files.Users[0]
	equal(t, []string{files.ServiceName, alice.Username, alice.Principal}, []string{"kafka", "alice", "alice@OTTLA.TEST"})
	for _, file := range []string{files.Krb5ConfFile, files.PropertiesFile, files.LibrdkafkaFile, alice.KeytabFile} {
		must(os.Stat(file))
	}

	want := KDCStatus{files.Realm, files.KDCAddress, false, time.Minute, time.Hour, -time.Second}
	equal(t, kafka.ChangeKDC(KDCChange{new(false), new(time.Minute), new(time.Hour), new(-time.Second)}), want)
	kafka.ChangeKDC(KDCChange{Running: new(true), RenewLifetime: new(time.Duration(0))})
	want.Running, want.RenewLifetime = true, 0
	equal(t, kafka.KDC(), want)
	must(net.Dial("tcp", files.KDCAddress)).Close()
}

func TestThereIsNoKDCByDefault(t *testing.T) {
	equal(t, shared.Kerberos(), nil)
	_, err := shared.KDC(ctx)
	failsWith(t, err, CodeNotEnabled)
}
