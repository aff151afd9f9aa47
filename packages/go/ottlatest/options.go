package ottlatest

import (
	"io"
	"time"
)

// An Option configures [Start] or [Launch]. Without options, they start one broker on a free port of 127.0.0.1, which
// keeps its data in memory.
type Option func(*launchOptions)

type launchOptions struct {
	broker       brokerOptions
	binary       string
	logLevel     string
	logWriter    io.Writer
	startTimeout time.Duration
	waitTimeout  time.Duration
}

// brokerOptions is the document that ottla --options reads. An option with a field here is not generated.
type brokerOptions struct {
	plainOptions
	Port           int            `json:"port"`
	Host           string         `json:"host,omitempty"`
	Ephemeral      bool           `json:"ephemeral,omitempty"`
	DataDir        *string        `json:"dataDir,omitempty"`
	ReleaseVersion string         `json:"releaseVersion,omitempty"`
	Config         Settings       `json:"config,omitempty"`
	Users          []user         `json:"users,omitempty"`
	ACLs           []ACLRule      `json:"acls,omitempty"`
	Topics         []topicOptions `json:"topics,omitempty"`
	Schemas        startupSchemas `json:"schemas,omitempty"`
	From           any            `json:"from,omitempty"`
}

type user struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

func applyOptions(options []Option) launchOptions {
	applied := launchOptions{
		broker:       brokerOptions{Ephemeral: true, Config: Settings{}},
		startTimeout: 2 * time.Minute,
		waitTimeout:  30 * time.Second,
	}
	for _, option := range options {
		option(&applied)
	}
	return applied
}

// Topic creates a topic at startup, unless it exists. With 0 partitions, the broker's num.partitions applies.
func Topic(name string, partitions int, options ...TopicOption) Option {
	return func(o *launchOptions) {
		o.broker.Topics = append(o.broker.Topics, applyTopicOptions(name, partitions, options))
	}
}

// Schema registers one schema for a subject at startup, before any records are written.
func Schema(subject string, schema NewSchema) Option {
	return func(o *launchOptions) { o.broker.Schemas = append(o.broker.Schemas, subjectSchema{subject, schema}) }
}

// Config sets a broker setting by its Kafka name. [Settings] lists the types that the value can have.
func Config(name string, value any) Option {
	return func(o *launchOptions) { o.broker.Config[name] = value }
}

// Port listens on a fixed port. The further brokers of a cluster use the ports after it.
func Port(port int) Option { return func(o *launchOptions) { o.broker.Port = port } }

// Host listens on this address instead of 127.0.0.1 and ::1.
func Host(host string) Option { return func(o *launchOptions) { o.broker.Host = host } }

// DataDir keeps the data in a directory, where it survives the broker. Advance is then not available, and Reset needs the
// setting ottla.reset.enable.
func DataDir(path string) Option {
	return func(o *launchOptions) { o.broker.DataDir, o.broker.Ephemeral = &path, false }
}

// ReleaseVersion gives new data the feature levels of an Apache Kafka release, such as "4.3".
func ReleaseVersion(version string) Option {
	return func(o *launchOptions) { o.broker.ReleaseVersion = version }
}

// User adds a user. Every client must then log in, with SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
func User(username, password string) Option {
	return func(o *launchOptions) { o.broker.Users = append(o.broker.Users, user{username, password}) }
}

// ACLs adds the ACLs that the rules stand for at startup. It needs the [ACL] option.
func ACLs(rules ...ACLRule) Option {
	return func(o *launchOptions) { o.broker.ACLs = append(o.broker.ACLs, rules...) }
}

// From starts as a copy of a snapshot, with the same offsets. Reset returns to it.
func From(snapshot ExportedSnapshot) Option {
	return func(o *launchOptions) { o.broker.From = snapshot }
}

// FromFile is like [From], for a file that holds an [ExportedSnapshot] as JSON.
func FromFile(path string) Option { return func(o *launchOptions) { o.broker.From = path } }

// Binary names the ottla command. It takes precedence over OTTLA_BINARY and the PATH.
func Binary(path string) Option { return func(o *launchOptions) { o.binary = path } }

// LogLevel sets the level of the broker's log, such as "debug" or "warn".
func LogLevel(level string) Option { return func(o *launchOptions) { o.logLevel = level } }

// LogTo copies the broker's log to a writer, such as os.Stderr. The broker blocks while the writer does.
func LogTo(writer io.Writer) Option { return func(o *launchOptions) { o.logWriter = writer } }

// StartTimeout limits the wait for the broker to serve. The default is 2 minutes.
func StartTimeout(timeout time.Duration) Option {
	return func(o *launchOptions) { o.startTimeout = timeout }
}

// WaitTimeout limits the waits for records, conditions and faults that have no timeout of their own. The default is 30
// seconds, and the maximum is 10 minutes.
func WaitTimeout(timeout time.Duration) Option {
	return func(o *launchOptions) { o.waitTimeout = timeout }
}
