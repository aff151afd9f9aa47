package ottlatest

import "context"

// Kerberos returns the settings for a GSSAPI login, or nil without the [Kerberos] option.
func (k *Kafka) Kerberos() *KerberosFiles { return k.broker.Kerberos() }

// KDC returns the state of the test KDC. It needs the [Kerberos] option.
func (k *Kafka) KDC() KDCStatus {
	k.t.Helper()
	status, err := k.broker.KDC(context.Background())
	k.check(err)
	return status
}

// ChangeKDC changes the test KDC until the next reset. Tickets that it has already issued do not change.
func (k *Kafka) ChangeKDC(change KDCChange) KDCStatus {
	k.t.Helper()
	status, err := k.broker.ChangeKDC(context.Background(), change)
	k.check(err)
	return status
}
