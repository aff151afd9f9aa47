package dev.ottla;

import dev.ottla.internal.SpringMistakes;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka broker or cluster in a child process. It stops on {@link #close()}, or when the JVM ends in any way.
 * {@link #connect()} instead returns one that is already running, and never stops it.
 *
 * <pre>{@code
 * try (Ottla kafka = Ottla.builder().topic("orders", 3).start()) {
 *   runMyApp(kafka.bootstrapServers());
 *   kafka.produce("orders", "a", "12");
 * }
 * }</pre>
 */
public final class Ottla extends ControlApi implements AutoCloseable {
  private static final String SERIALIZATION = "org.apache.kafka.common.serialization.";

  /** It is null after {@link #connect()}. */
  private final BrokerProcess process;
  private final BrokerProcess.Ready ready;
  private final Map<String, String> passwords;

  /** The client properties of each user that {@link #setUser} has added. */
  private final Map<String, Map<String, Object>> scramLogins = new ConcurrentHashMap<>();

  Ottla(BrokerProcess process, BrokerProcess.Ready ready, Map<String, String> passwords) {
    this(new ControlConnection(ready.controlUrl(), ready.controlToken(), process), process, ready, passwords);
  }

  Ottla(ControlConnection http, BrokerProcess process, BrokerProcess.Ready ready, Map<String, String> passwords) {
    super(http);
    this.process = process;
    this.ready = ready;
    this.passwords = new LinkedHashMap<>(passwords);
    if (ready.client().password() != null) {
      this.passwords.put(ready.client().username(), ready.client().password());
    }
  }

  /** Returns the broker of the enclosing {@code ottla run}. {@link #close()} leaves it running. */
  public static Ottla connect() {
    return Connector.connect(System.getenv());
  }

  /** Returns the broker at these addresses, which are host:port or HTTP URLs, separated by commas. */
  public static Ottla connect(String bootstrap) {
    return connect(bootstrap, new ConnectOptions());
  }

  /** Returns the broker at these addresses, with a login or a CA. {@link #close()} leaves it running. */
  public static Ottla connect(String bootstrap, ConnectOptions options) {
    return Connector.connect(Objects.requireNonNull(bootstrap, "bootstrap"), options);
  }

  /** Starts one broker on a free port, with its data in memory. */
  public static Ottla start() {
    return builder().start();
  }

  /** Returns a builder whose defaults are those of {@link #start()}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the addresses of all brokers, separated by commas. */
  public String bootstrapServers() {
    return ready.bootstrapServers();
  }

  /** Returns the ID and the address of each broker. */
  public List<BrokerAddress> brokers() {
    return ready.brokers();
  }

  /** Returns the Kafka cluster ID. */
  public String clusterId() {
    return ready.clusterId();
  }

  /** Returns Ottla's version. */
  public String version() {
    return ready.version();
  }

  /** Returns the address of the web console and the HTTP API. */
  public URI httpUrl() {
    return URI.create(ready.httpUrl());
  }

  /** Returns the value for {@code schema.registry.url}, or null if the registry is off. */
  public @Nullable String schemaRegistryUrl() {
    return ready.schemaRegistryUrl();
  }

  /**
   * Returns a new map with the registry's URL and its TLS and login settings for Confluent's serializers, as the first
   * user. It is empty if the registry is off.
   */
  public Map<String, Object> schemaRegistryProperties() {
    return ready.client().toRegistryProperties(schemaRegistryUrl(), passwords.get(ready.client().username()));
  }

  /** Returns the port of the metrics and health checks, or null unless {@link Builder#metricsPort} was set. */
  public @Nullable Integer metricsPort() {
    return ready.metricsPort();
  }

  /** Returns the certificate that TLS clients must trust, in PEM format, or null without TLS. */
  public @Nullable String caCertificate() {
    return ready.client().caCertificate();
  }

  /** Returns a file that holds {@link #caCertificate()} while the broker runs, or null without TLS. */
  public @Nullable Path caFile() {
    return ready.client().caFile() == null ? null : Path.of(ready.client().caFile());
  }

  /** Returns the realm and the files of the test KDC, or null unless {@link Builder#kerberos} was set. */
  public @Nullable KerberosFiles kerberos() {
    return ready.kerberos();
  }

  /** Returns the URL of the token endpoint, or null unless {@link Builder#oidc} was set. */
  public @Nullable String oidcTokenUrl() {
    return ready.oidcTokenUrl();
  }

  /**
   * Returns a new map with the addresses and the TLS and SASL settings for any Kafka client, as the first user.
   *
   * <p>With {@link Builder#kerberos}, the client logs in with GSSAPI. A JVM has one Kerberos configuration, so this call
   * then also points the system property {@code java.security.krb5.conf} to this broker's KDC, until {@link #close()}.
   */
  public Map<String, Object> clientProperties() {
    return startUserProperties(ready.client().username());
  }

  /** Returns {@link #clientProperties()} for a user of the start, or for one that {@link #setUser} has added. */
  public Map<String, Object> clientProperties(String username) {
    if (passwords.containsKey(username)) {
      return startUserProperties(username);
    }
    Map<String, Object> login = username == null ? null : scramLogins.get(username);
    if (login == null) {
      Set<String> known = new TreeSet<>(passwords.keySet());
      known.addAll(scramLogins.keySet());
      throw new OttlaException("OTTLA_INVALID_ARGUMENT", "The broker has no login for \"" + username + "\". Its users are "
          + known + ". Add one with Ottla.builder().user(name, password).");
    }
    return new LinkedHashMap<>(login);
  }

  private Map<String, Object> startUserProperties(String username) {
    Map<String, Object> properties = ready.client().toProperties(bootstrapServers(), username, passwords.get(username));
    if (kerberos() != null) {
      properties.putAll(KerberosLogins.prepare(kerberos(), username));
    }
    return properties;
  }

  @Override
  public void setUser(String name, String password, UserOptions options) {
    super.setUser(name, password, options);
    ClientSettings client = ready.client();
    if (client.saslMechanism() != null) {
      String mechanism = options.toJson().getOrDefault("mechanism", client.saslMechanism()).toString();
      scramLogins.put(name, client.withMechanism(mechanism).toProperties(bootstrapServers(), name, password));
    }
  }

  @Override
  public void deleteUser(String name) {
    super.deleteUser(name);
    scramLogins.remove(name);
  }

  /** Returns {@link #clientProperties()} with string serializers. */
  public Map<String, Object> producerProperties() {
    Map<String, Object> properties = clientProperties();
    properties.put("key.serializer", SERIALIZATION + "StringSerializer");
    properties.put("value.serializer", SERIALIZATION + "StringSerializer");
    return properties;
  }

  /**
   * Returns {@link #clientProperties()} with a group and string deserializers. The consumer starts at the earliest
   * offset and commits every 100 ms, so that it misses no record and its lag drops promptly.
   */
  public Map<String, Object> consumerProperties(String group) {
    Map<String, Object> properties = clientProperties();
    properties.put("group.id", group);
    properties.put("auto.offset.reset", "earliest");
    properties.put("auto.commit.interval.ms", "100");
    properties.put("key.deserializer", SERIALIZATION + "StringDeserializer");
    properties.put("value.deserializer", SERIALIZATION + "StringDeserializer");
    return properties;
  }

  /** Is like {@link #failureReportAfter(String)}, for the time since the last reset. It lists only the events since a time. */
  public String failureReport(Instant since) {
    return failureText(new ReportOptions().since(since), "");
  }

  /**
   * Returns the {@link #report()} to show with a failed test, given the cursor of a {@link #mark()} from its start. It
   * never throws: if the broker does not respond, the text says so.
   */
  public String failureReportAfter(String cursor) {
    return failureText(new ReportOptions().after(cursor), "");
  }

  /** Also leaves out the lines that the failure's message has, as that of a timed-out wait does. */
  public String failureReportAfter(String cursor, Throwable failure) {
    return failureText(new ReportOptions().after(cursor), String.valueOf(failure.getMessage()));
  }

  private String failureText(ReportOptions options, String failure) {
    try {
      // A test that has timed out leaves its thread interrupted, and needs the report most.
      String text = Interrupts.postpone(() -> report(options).text());
      return "Ottla's report:\n" + String.join("\n", text.lines().filter(line -> !failure.contains(line)).toList());
    } catch (RuntimeException | AssertionError e) {
      return "Ottla's report is not available. " + e.getMessage();
    }
  }

  /** Returns the last 1,000 lines of the broker's log, or none after {@link #connect()}. */
  public List<String> log() {
    return process == null ? List.of() : process.log();
  }

  /** Returns the ID of the child process, or 0 after {@link #connect()}. */
  public long pid() {
    return process == null ? 0 : process.pid();
  }

  /** Returns whether the child process is running, or after {@link #connect()} whether the broker responds. */
  public boolean isRunning() {
    try {
      return process == null ? Interrupts.postpone(this::info) != null : process.isAlive();
    } catch (OttlaException e) {
      if (Interrupts.CODE.equals(e.code())) {
        throw e;
      }
      return false;
    }
  }

  /** Stops the child process, if there is one, and waits until it has ended. Further calls have no effect. */
  @Override
  public void close() {
    if (kerberos() != null) {
      KerberosLogins.release(kerberos());
    }
    if (process != null) {
      process.stop();
    }
  }

  @Override
  public String toString() {
    return "Ottla[" + bootstrapServers() + "]";
  }

  /** The options of a start. A builder can start any number of brokers. */
  public static final class Builder extends Fields {
    private final Map<String, Object> config = new LinkedHashMap<>();
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final List<Object> topics = new ArrayList<>();
    private final List<Object> acls = new ArrayList<>();
    private final Map<String, Object> schemas = new LinkedHashMap<>();
    private Duration startTimeout = Duration.ofMinutes(2);
    private String logLevel;
    private Consumer<String> logListener;

    private Builder() {}

    /** Adds a broker setting. A Duration becomes milliseconds, and a collection a comma-separated list. */
    public Builder config(String name, Object value) {
      config.put(name, Objects.requireNonNull(value, name));
      return this;
    }

    /** Adds several broker settings. */
    public Builder config(Map<String, ?> settings) {
      settings.forEach(this::config);
      return this;
    }

    /** Creates a topic at startup, with the broker's default partition count. */
    public Builder topic(String name) {
      return topic(new NewTopic(name));
    }

    /** Creates a topic at startup. */
    public Builder topic(String name, int partitions) {
      return topic(new NewTopic(name).partitions(partitions));
    }

    /** Creates a topic at startup, with its settings and records. */
    public Builder topic(NewTopic topic) {
      topics.add(topic.toJson());
      return this;
    }

    /** Registers one schema for a subject at startup, before any records. */
    public Builder schema(String subject, NewSchema schema) {
      schemas.put(Objects.requireNonNull(subject, "subject"), schema.toJson());
      return this;
    }

    /** Adds a user. With users, every client must log in through SASL. */
    public Builder user(String username, String password) {
      passwords.put(Objects.requireNonNull(username, "username"), Objects.requireNonNull(password, "password"));
      return this;
    }

    /** Adds the ACLs that the rules stand for at startup. This needs {@link #acl}. */
    public Builder acls(AclRule... rules) {
      for (AclRule rule : rules) {
        acls.add(rule.toJson());
      }
      return this;
    }

    /** Starts as a copy of a snapshot, with the same offsets. */
    public Builder from(ExportedSnapshot snapshot) {
      try {
        set("from", JsonParser.parse(snapshot.json()));
      } catch (IllegalArgumentException e) {
        throw new OttlaException("OTTLA_INVALID_OPTION", "The snapshot must come from exportSnapshot. " + e.getMessage());
      }
      return this;
    }

    /** Starts as a copy of the exported snapshot in a file. */
    public Builder from(Path file) {
      set("from", file.toAbsolutePath().toString());
      return this;
    }

    /** Sets the level of the broker's log, such as {@code "debug"} or {@code "warn"}. */
    public Builder logLevel(String level) {
      logLevel = level;
      return this;
    }

    /** Passes each line of the broker's log to a listener, such as {@code System.err::println}, on another thread. */
    public Builder logTo(Consumer<String> listener) {
      logListener = listener;
      return this;
    }

    /** Limits the wait for the broker to serve. The default is 2 minutes. */
    public Builder startTimeout(Duration timeout) {
      startTimeout = Objects.requireNonNull(timeout, "timeout");
      return this;
    }

    /**
     * Starts the broker or the cluster, and waits until it serves.
     *
     * @throws OttlaException with the cause and the broker's last log lines
     */
    public Ottla start() {
      SpringMistakes.checkCallers();
      return start(Installation.find());
    }

    Ottla start(Installation installation) {
      String options = JsonWriter.write(toJson());
      BrokerProcess process = new BrokerProcess(installation, logLevel, logListener);
      return new Ottla(process, process.awaitReady(options, startTimeout), passwords);
    }

    @Override
    Map<String, Object> toJson() {
      Map<String, Object> json = super.toJson();
      json.putIfAbsent("port", 0);
      json.putIfAbsent("ephemeral", !json.containsKey("dataDir"));
      json.put("config", configValues(config));
      json.put("topics", topics);
      if (!acls.isEmpty()) {
        json.put("acls", acls);
      }
      if (!schemas.isEmpty()) {
        json.put("schemas", schemas);
      }
      if (!passwords.isEmpty()) {
        List<Object> users = new ArrayList<>();
        passwords.forEach((username, password) -> users.add(Map.of("username", username, "password", password)));
        json.put("users", users);
      }
      return json;
    }

    // "npm run generate" writes the next lines from the table of start options.
    /** Starts a cluster with IDs from 1. Only the brokers of a cluster, even of one, can be killed and restarted. */
    public Builder brokers(int brokers) {
      set("brokers", brokers);
      return this;
    }

    /** The port, from which those of a cluster count up. The default is 0, which takes free ports. */
    public Builder port(int port) {
      set("port", port);
      return this;
    }

    /** The address to listen on. Defaults to {@code 127.0.0.1} and {@code ::1}. */
    public Builder host(String host) {
      set("host", host);
      return this;
    }

    /** Keeps the data in a directory instead of in memory. An empty directory is formatted. */
    public Builder dataDir(Path dataDir) {
      set("dataDir", dataDir.toAbsolutePath().toString());
      return this;
    }

    /**
     * Serves {@code /metrics}, {@code /healthz} and {@code /readyz} over HTTP on this port of {@code 127.0.0.1}. Pass 0
     * to pick a free port, and read it from the broker's {@code metricsPort}. By default, no HTTP server is started.
     */
    public Builder metricsPort(int metricsPort) {
      set("metricsPort", metricsPort);
      return this;
    }

    /** Whether the data is only in memory. That is the default without {@code dataDir}. */
    public Builder ephemeral(boolean ephemeral) {
      set("ephemeral", ephemeral);
      return this;
    }

    /**
     * The Apache Kafka release whose feature levels new data gets, such as {@code 4.4}. An ephemeral broker defaults to
     * the newest release. A {@code dataDir} defaults to {@code 4.3}, so that Apache Kafka 4.3 can take it over. The start
     * fails if {@code dataDir} already has the levels of another release; {@code kafka-features.sh upgrade} raises those.
     */
    public Builder releaseVersion(String releaseVersion) {
      set("releaseVersion", releaseVersion);
      return this;
    }

    /** Reads an ottla.yaml file. The other options take precedence, and the file's port and storage do not apply. */
    public Builder project(Path project) {
      set("project", project.toAbsolutePath().toString());
      return this;
    }

    /**
     * The Apache Kafka release whose API versions, features, defaults and validation clients see, from {@code 2.8} to
     * {@code 4.4}. A patch number, as in {@code 3.9.1}, is ignored. Unlike {@code releaseVersion}, it does not affect the
     * format of the data.
     */
    public Builder emulate(String emulate) {
      set("emulate", emulate);
      return this;
    }

    /**
     * Whether the broker spares clients the waits and transient errors of Apache Kafka. Defaults to the variable
     * OTTLA_SHORTCUTS, or else to {@code true}. {@code false} is a stress test; the variable can also be {@code minimal},
     * which leaves out the rare errors.
     */
    public Builder shortcuts(boolean shortcuts) {
      set("shortcuts", shortcuts);
      return this;
    }

    /**
     * Whether {@code schemaRegistryUrl} serves the schema registry. By default it does if the broker listens on loopback.
     * {@code true} serves it on any {@code host}, and {@code false} also turns off the methods that need it.
     */
    public Builder schemaRegistry(boolean schemaRegistry) {
      set("schemaRegistry", schemaRegistry);
      return this;
    }

    /**
     * Also serves the schema registry on this port, such as 8081, with the same TLS and logins as the Kafka port. Pass 0
     * to pick a free port, and read it from {@code schemaRegistryUrl}.
     */
    public Builder registryPort(int registryPort) {
      set("registryPort", registryPort);
      return this;
    }

    /**
     * The path of a file from {@code ottla schemas export}. Its subjects, ids and settings are loaded before other
     * schemas.
     */
    public Builder schemaExport(Path schemaExport) {
      set("schemaExport", schemaExport.toAbsolutePath().toString());
      return this;
    }

    /**
     * A folder whose .avsc, .proto and JSON Schema files are registered with their imports. {@code orders-value.avsc}
     * gets the subject {@code orders-value}, and a file that is not named after a topic's key or value gets its path in
     * the folder.
     */
    public Builder schemaDir(Path schemaDir) {
      set("schemaDir", schemaDir.toAbsolutePath().toString());
      return this;
    }

    /** The folders to load like {@code schemaDir}, and after it. Either option replaces both of a project file. */
    public Builder schemaDirs(Path... schemaDirs) {
      set("schemaDirs", List.of(schemaDirs).stream().map(path -> path.toAbsolutePath().toString()).toList());
      return this;
    }

    /** The folders whose files are registered only if another schema imports or names them. */
    public Builder schemaImportDirs(Path... schemaImportDirs) {
      set("schemaImportDirs", List.of(schemaImportDirs).stream().map(path -> path.toAbsolutePath().toString()).toList());
      return this;
    }

    /** The globs of the files and subfolders to leave out of the schema folders, such as {@code *.example.json}. */
    public Builder schemaExcludes(String... schemaExcludes) {
      set("schemaExcludes", List.of(schemaExcludes));
      return this;
    }

    /** Encrypts all connections, with a certificate from a generated CA. */
    public Builder tls(boolean tls) {
      set("tls", tls);
      return this;
    }

    /**
     * Starts a KDC for tests on loopback, so that {@code users} can also log in with SASL GSSAPI. The broker's {@code
     * kerberos} names the files that clients need.
     */
    public Builder kerberos(boolean kerberos) {
      set("kerberos", kerberos);
      return this;
    }

    /** Also accepts Amazon MSK's IAM logins, with each of {@code users} as an access key ID and secret. */
    public Builder awsIam(boolean awsIam) {
      set("awsIam", awsIam);
      return this;
    }

    /** Issues tokens for tests at {@code oidcTokenUrl}, and accepts them. The {@code users} are the clients. */
    public Builder oidc(boolean oidc) {
      set("oidc", oidc);
      return this;
    }

    /** Enforces ACLs. The first of {@code users} is a super user, and the others can do nothing until an ACL allows it. */
    public Builder acl(boolean acl) {
      set("acl", acl);
      return this;
    }
    // End of the generated code.
  }
}
