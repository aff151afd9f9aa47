package dev.ottla;

import androidx.annotation.RecentlyNullable;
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
  public @RecentlyNullable String schemaRegistryUrl() {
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
  public @RecentlyNullable Integer metricsPort() {
    return ready.metricsPort();
  }

  /** Returns the certificate that TLS clients must trust, in PEM format, or null without TLS. */
  public @RecentlyNullable String caCertificate() {
    return ready.client().caCertificate();
  }

  /** Returns a file that holds {@link #caCertificate()} while the broker runs, or null without TLS. */
  public @RecentlyNullable Path caFile() {
    return ready.client().caFile() == null ? null : Path.of(ready.client().caFile());
  }

  /** Returns the realm and the files of the test KDC, or null unless {@link Builder#kerberos} was set. */
  public @RecentlyNullable KerberosFiles kerberos() {
    return ready.kerberos();
  }

  /** Returns the URL of the token endpoint, or null unless {@link Builder#oidc} was set. */
  public @RecentlyNullable String oidcTokenUrl() {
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

  /**
   * Returns the text to show with a failed test: the last events since its start, and the faults that were never hit.
   * If the broker does not respond, the text says so.
   */
  public String failureReport(Instant since) {
    return FailureReport.of(this, since);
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

    /** Reads an ottla.yaml file. The other options take precedence, and the file's port and storage do not apply. */
    public Builder project(Path file) {
      set("project", file.toAbsolutePath().toString());
      return this;
    }

    /** Starts a cluster, whose brokers have the IDs 1, 2 and so on. Even a cluster of one can be killed and restarted. */
    public Builder brokers(int count) {
      set("brokers", count);
      return this;
    }

    /** Sets the port, from which those of a cluster count up. The default is 0, which takes free ports. */
    public Builder port(int port) {
      set("port", port);
      return this;
    }

    /** Sets the address to listen on. The default is 127.0.0.1. */
    public Builder host(String host) {
      set("host", host);
      return this;
    }

    /** Keeps the data in a directory instead of in memory. An empty directory is formatted. */
    public Builder dataDir(Path directory) {
      set("dataDir", directory.toAbsolutePath().toString());
      return this;
    }

    /** Sets whether the data is only in memory. That is the default without {@link #dataDir}. */
    public Builder ephemeral(boolean ephemeral) {
      set("ephemeral", ephemeral);
      return this;
    }

    /** Sets the Kafka release, such as {@code "4.3"}, whose feature levels new data gets. */
    public Builder releaseVersion(String version) {
      set("releaseVersion", version);
      return this;
    }

    /** Makes the broker behave like this Kafka release towards clients, such as {@code "3.9"}. */
    public Builder emulate(String release) {
      set("emulate", release);
      return this;
    }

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

    /** Registers the .avsc, .proto and JSON Schema files of a folder at startup, with their imports. */
    public Builder schemaDir(Path directory) {
      set("schemaDir", directory.toAbsolutePath().toString());
      return this;
    }

    /** Starts the registry with the subjects, ids and settings in a file of {@code ottla schemas export}. */
    public Builder schemaExport(Path file) {
      set("schemaExport", file.toAbsolutePath().toString());
      return this;
    }

    /** Switches the schema registry on or off. By default it is on if the broker listens on loopback. */
    public Builder schemaRegistry(boolean on) {
      set("schemaRegistry", on);
      return this;
    }

    /** Also serves the schema registry on a port of its own, such as 8081. 0 takes a free one. */
    public Builder registryPort(int port) {
      set("registryPort", port);
      return this;
    }

    /** Encrypts all connections, with a certificate from a new CA. */
    public Builder tls(boolean tls) {
      set("tls", tls);
      return this;
    }

    /** Adds a user. With users, every client must log in through SASL. */
    public Builder user(String username, String password) {
      passwords.put(Objects.requireNonNull(username, "username"), Objects.requireNonNull(password, "password"));
      return this;
    }

    /** Starts a test KDC with a principal for each {@link #user}. {@link Ottla#clientProperties()} then uses GSSAPI. */
    public Builder kerberos(boolean kerberos) {
      set("kerberos", kerberos);
      return this;
    }

    /** Also accepts Amazon MSK's IAM logins, with each user as an access key ID and its secret. */
    public Builder awsIam(boolean awsIam) {
      set("awsIam", awsIam);
      return this;
    }

    /** Starts a token endpoint for tests, and accepts its tokens. Each user is a client. */
    public Builder oidc(boolean oidc) {
      set("oidc", oidc);
      return this;
    }

    /** Enforces ACLs, with the first user as a super user. */
    public Builder acl(boolean acl) {
      set("acl", acl);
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

    /** Serves metrics and health checks of a single broker on this port. 0 takes a free one. */
    public Builder metricsPort(int port) {
      set("metricsPort", port);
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
  }
}
