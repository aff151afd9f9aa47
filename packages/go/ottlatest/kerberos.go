package ottlatest

import (
	"context"
	"encoding/json"
	"slices"
	"time"
)

// KerberosFiles holds what a client needs to log in with GSSAPI. The files exist while the broker runs.
type KerberosFiles struct {
	Realm       string `json:"realm"`
	ServiceName string `json:"serviceName"`
	// KDCAddress has the form host:port.
	KDCAddress   string `json:"kdcAddress"`
	Krb5ConfFile string `json:"krb5ConfFile"`
	// PropertiesFile and LibrdkafkaFile log the first user in from Java and from librdkafka.
	PropertiesFile string `json:"propertiesFile"`
	LibrdkafkaFile string `json:"librdkafkaFile"`
	// Users has the order of the [User] options.
	Users []KerberosUser `json:"users"`
}

// KerberosUser is a user whom the test KDC knows.
type KerberosUser struct {
	Username string `json:"username"`
	// Principal includes the realm, as in alice@OTTLA.TEST.
	Principal  string `json:"principal"`
	KeytabFile string `json:"keytabFile"`
}

// KDCChange is a change of the test KDC, such as KDCChange{Running: new(false)}. A nil field keeps its value.
type KDCChange struct {
	// Running stops the KDC, or starts it again on the same port.
	Running *bool
	// TicketLifetime limits the lifetime of new tickets.
	TicketLifetime *time.Duration
	// RenewLifetime is how long new tickets can be renewed. With 0, they are not renewable.
	RenewLifetime *time.Duration
	// ClockOffset puts the KDC's clock ahead of the machine's, or behind it if it is negative.
	ClockOffset *time.Duration
}

// MarshalJSON writes the form of the HTTP API.
func (c KDCChange) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Running          *bool  `json:"running,omitempty"`
		TicketLifetimeMs *int64 `json:"ticketLifetimeMs,omitempty"`
		RenewLifetimeMs  *int64 `json:"renewLifetimeMs,omitempty"`
		ClockOffsetMs    *int64 `json:"clockOffsetMs,omitempty"`
	}{c.Running, optionalMs(c.TicketLifetime), optionalMs(c.RenewLifetime), optionalMs(c.ClockOffset)})
}

// Kerberos returns the settings for a GSSAPI login, or nil without the [Kerberos] option.
func (b *Broker) Kerberos() *KerberosFiles {
	if b.ready.Kerberos == nil {
		return nil
	}
	files := *b.ready.Kerberos
	files.Users = slices.Clone(files.Users)
	return &files
}

// ChangeKDC changes the test KDC until the next reset. Tickets that it has already issued do not change.
func (b *Broker) ChangeKDC(ctx context.Context, change KDCChange) (KDCStatus, error) {
	return fetch[KDCStatus](ctx, b, post("kdc").withBody(change))
}
