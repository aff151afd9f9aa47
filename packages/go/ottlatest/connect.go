package ottlatest

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// ConnectOptions tells [Connect] how to reach a broker. Inside ottla run, the zero value is enough.
type ConnectOptions struct {
	// Bootstrap holds addresses as host:port or HTTP URLs, separated by commas. The default is OTTLA_BOOTSTRAP.
	Bootstrap string
	// Username and Password belong to a PLAIN or SCRAM user, whose ACLs then apply to every call.
	Username, Password string
	// TLS holds the CA to trust, and any client certificate. Without it, an https URL uses the system's CAs.
	TLS *tls.Config
}

var addressSyntax = regexp.MustCompile(`(?i)^(?:(https?)://)?((?:[\w.-]+|\[[\da-f:.]+\]):\d{1,5})(?:/api/v1)?/?$`)

// Connect returns a broker that is already running. [Broker.Stop] leaves it running, and [Broker.Log] is empty.
func Connect(ctx context.Context, options ConnectOptions) (*Broker, error) {
	if (options.Username == "") != (options.Password == "") || strings.Contains(options.Username, ":") {
		return nil, newError(CodeInvalidArgument, nil, "Username and Password must be given together, and Username cannot have a colon.")
	}
	if options.Bootstrap != "" {
		return connectByAddress(ctx, options)
	}
	if options.Bootstrap = os.Getenv("OTTLA_BOOTSTRAP"); options.Bootstrap == "" {
		return nil, newError(CodeInvalidArgument, nil, `Connect needs a Bootstrap address, such as "localhost:9092", outside of "ottla run".`)
	}
	b := newRemote(nil)
	// A script may have pointed OTTLA_BOOTSTRAP to another broker than that of ottla run.
	if json.Unmarshal([]byte(os.Getenv("OTTLA_BROKER_INFO")), &b.ready) != nil || b.BootstrapServers() != options.Bootstrap {
		return connectByAddress(ctx, options)
	}
	// The control port would bypass the permissions of a login.
	if options.Username != "" {
		options.TLS = cmp.Or(options.TLS, b.TLSConfig())
		return connectByAddress(ctx, options)
	}
	if err := b.run(ctx, get()); err != nil {
		return nil, err
	}
	return b, nil
}

func newRemote(config *tls.Config) *Broker {
	client := newHTTPClient(config)
	return &Broker{client: client, tls: config, waitTimeout: applyOptions(nil).waitTimeout}
}

func connectByAddress(ctx context.Context, options ConnectOptions) (*Broker, error) {
	var addresses, schemes []string
	for entry := range strings.SplitSeq(options.Bootstrap, ",") {
		match := addressSyntax.FindStringSubmatch(strings.TrimSpace(entry))
		if match == nil {
			// The entry is not quoted, because a URL may hold a password.
			return nil, newError(CodeInvalidArgument, nil, `An address must be host:port, or a URL such as "http://localhost:9092".`)
		}
		addresses, schemes = append(addresses, match[2]), append(schemes, strings.ToLower(match[1]))
	}
	scheme := "http://"
	if options.TLS != nil || slices.Contains(schemes, "https") {
		if slices.Contains(schemes, "http") {
			return nil, newError(CodeInvalidArgument, nil, "An http URL cannot be combined with TLS. Use https for every address.")
		}
		scheme, options.TLS = "https://", cmp.Or(options.TLS.Clone(), &tls.Config{MinVersion: tls.VersionTLS12})
	}
	b := newRemote(options.TLS)
	var err error
	for _, address := range addresses {
		url := scheme + address
		b.ready = readyLine{BootstrapServers: strings.Join(addresses, ","), ControlURL: url, HTTPURL: url, RegistryURL: url}
		b.ready.Client.Username, b.ready.Client.Password = options.Username, options.Password
		if err = b.identify(ctx); err == nil {
			return b, nil
		} else if !hasCode(err, CodeUnreachable) {
			break
		}
	}
	return nil, err
}

// identify requests what the ready line of a child process would hold.
func (b *Broker) identify(ctx context.Context) error {
	index, err := fetch[struct {
		Name, Version, ClusterID, SecurityProtocol string
		SASLMechanisms                             []string
	}](ctx, b, get())
	if err != nil {
		return err
	}
	if index.Name != "Ottla" {
		return newError(CodeUnreachable, nil, "%s is not Ottla. Check the address.", b.HTTPURL())
	}
	b.ready.Version, b.ready.ClusterID, b.ready.Client.SecurityProtocol = index.Version, index.ClusterID, index.SecurityProtocol
	for _, mechanism := range []string{"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"} {
		if slices.Contains(index.SASLMechanisms, mechanism) {
			b.ready.Client.SASLMechanism = mechanism
			break
		}
	}
	cluster, err := fetch[ClusterStatus](ctx, b, get("cluster"))
	if hasCode(err, CodeNotAuthorized) {
		return nil
	}
	for _, member := range cluster.Brokers {
		if member.Host != "" {
			b.ready.Brokers = append(b.ready.Brokers, Node{member.NodeID, net.JoinHostPort(member.Host, strconv.Itoa(member.Port))})
		}
	}
	return err
}

func hasCode(err error, code Code) bool {
	failure, ok := errors.AsType[*Error](err)
	return ok && failure.Code == code
}
