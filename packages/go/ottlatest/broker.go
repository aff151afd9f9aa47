package ottlatest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Broker is a running broker or cluster. Its methods are safe for concurrent use, and are subject to ACLs only after
// [Connect] with an address or a login. Their errors have the type [*Error].
type Broker struct {
	ready       readyLine
	process     *process // It is nil after Connect.
	tls         *tls.Config
	client      *http.Client
	waitTimeout time.Duration
}

type readyLine struct {
	Version          string `json:"version"`
	PID              int    `json:"pid"`
	BootstrapServers string `json:"bootstrapServers"`
	HTTPURL          string `json:"httpUrl"`
	RegistryURL      string `json:"schemaRegistryUrl"`
	ControlURL       string `json:"controlUrl"`
	ControlToken     string `json:"controlToken"`
	ClusterID        string `json:"clusterId"`
	Brokers          []Node `json:"brokers"`
	MetricsPort      int    `json:"metricsPort"`
	Client           struct {
		ClientSettings
		CACertificate string `json:"caCertificate"`
		// Password shadows the field of ClientSettings, which JSON leaves out.
		Password string `json:"password"`
	} `json:"client"`
	Kerberos     *KerberosFiles `json:"kerberos"`
	OIDCTokenURL string         `json:"oidcTokenUrl"`
}

// Node is one broker of a cluster.
type Node struct {
	NodeID int `json:"nodeId"`
	// Address has the form host:port.
	Address string `json:"address"`
}

// ClientSettings holds what a Kafka client needs to connect. Fields that do not apply are empty.
type ClientSettings struct {
	// SecurityProtocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.
	SecurityProtocol string `json:"securityProtocol"`
	SASLMechanism    string `json:"saslMechanism"`
	// Username and Password belong to the first [User].
	Username string `json:"username"`
	Password string `json:"-"`
	// CAFile holds the certificate to trust, in PEM format, while the broker runs.
	CAFile string `json:"caFile"`
}

// Format hides the password from the fmt package.
func (s ClientSettings) Format(state fmt.State, verb rune) {
	type settings ClientSettings
	if s.Password != "" {
		s.Password = "[hidden]"
	}
	fmt.Fprintf(state, fmt.FormatString(state, verb), settings(s))
}

// Launch starts a broker that is not tied to a test, such as one that TestMain shares. The context limits only the start.
// Call [Broker.Stop] when it is no longer needed.
func Launch(ctx context.Context, options ...Option) (*Broker, error) {
	applied := applyOptions(options)
	document, err := encodeJSON(CodeInvalidOption, applied.broker)
	if err != nil {
		return nil, err
	}
	path, err := findBinary(applied.binary)
	if err != nil {
		return nil, err
	}
	child, err := startProcess(path, applied)
	if err != nil {
		return nil, err
	}
	line, err := child.awaitReady(ctx, document, applied.startTimeout)
	if err != nil {
		return nil, err
	}
	b := &Broker{process: child, client: newHTTPClient(nil), waitTimeout: applied.waitTimeout}
	if err := json.Unmarshal(line, &b.ready); err != nil || b.ready.ControlURL == "" {
		child.kill()
		return nil, newError(CodeStartFailed, err, "%s printed a ready line that is not Ottla's. %s", path, installAdvice)
	}
	for _, user := range applied.broker.Users {
		if user.Username == b.ready.Client.Username {
			b.ready.Client.Password = user.Password
		}
	}
	return b, nil
}

// Stop shuts the broker down and waits for its process to end. It returns an error if the process had crashed or had to be
// killed. It can be called more than once. After [Connect], it only closes the connections.
func (b *Broker) Stop() error {
	b.client.CloseIdleConnections()
	if b.process == nil {
		return nil
	}
	return b.process.stop()
}

// BootstrapServers returns the addresses of all brokers, separated by commas.
func (b *Broker) BootstrapServers() string { return b.ready.BootstrapServers }

// Addrs returns the addresses of all brokers as a slice, which is what franz-go, Sarama and kafka-go take.
func (b *Broker) Addrs() []string { return strings.Split(b.ready.BootstrapServers, ",") }

// Nodes returns the ID and the address of each broker.
func (b *Broker) Nodes() []Node { return slices.Clone(b.ready.Brokers) }

// ClusterID returns the Kafka cluster ID.
func (b *Broker) ClusterID() string { return b.ready.ClusterID }

// HTTPURL returns the address of the web console and the HTTP API.
func (b *Broker) HTTPURL() string { return b.ready.HTTPURL }

// SchemaRegistryURL returns the address of the schema registry, or "" if it is off. The registry has the brokers' TLS
// certificate, and takes their users through HTTP Basic authentication.
func (b *Broker) SchemaRegistryURL() string { return b.ready.RegistryURL }

// MetricsPort returns the port that the [MetricsPort] option opened, or 0.
func (b *Broker) MetricsPort() int { return b.ready.MetricsPort }

// Version returns the version of Ottla.
func (b *Broker) Version() string { return b.ready.Version }

// PID returns the ID of the broker's process.
func (b *Broker) PID() int { return b.ready.PID }

// ClientSettings returns the security settings for a Kafka client.
func (b *Broker) ClientSettings() ClientSettings {
	settings := b.ready.Client.ClientSettings
	settings.Password = b.ready.Client.Password
	return settings
}

// TLSConfig returns a new client configuration that trusts the broker, or nil without the [TLS] option.
func (b *Broker) TLSConfig() *tls.Config {
	if b.tls != nil {
		return b.tls.Clone()
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(b.ready.Client.CACertificate)) {
		return nil
	}
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
}

// Log returns the last lines of the broker's log.
func (b *Broker) Log() string {
	if b.process == nil {
		return ""
	}
	return b.process.log.String()
}

// String shows only the addresses, because the fields hold a password and a token.
func (b *Broker) String() string { return "Ottla[" + b.ready.BootstrapServers + "]" }

// GoString is like [Broker.String], for the verb %#v.
func (b *Broker) GoString() string { return b.String() }

// OIDCTokenURL returns the URL of the token endpoint, or "" without the [OIDC] option.
func (b *Broker) OIDCTokenURL() string { return b.ready.OIDCTokenURL }
