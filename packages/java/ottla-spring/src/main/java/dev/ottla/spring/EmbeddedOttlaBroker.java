package dev.ottla.spring;

import dev.ottla.Ottla;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TopicExistsException;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.util.Assert;

/**
 * An {@link EmbeddedKafkaBroker} that runs Ottla. {@link EmbeddedOttla} creates one, and a test can also declare one as
 * a bean in place of {@code EmbeddedKafkaKraftBroker}.
 *
 * <p>{@link #afterPropertiesSet()} starts it with the ports and properties that were set before, and {@link #destroy()}
 * stops it.
 */
public final class EmbeddedOttlaBroker implements EmbeddedKafkaBroker {
  static final String BOOTSTRAP_SERVERS_PROPERTY = "spring.kafka.bootstrap-servers";
  static final String REGISTRY_URL_PROPERTY = "ottla.schema.registry.url";
  static final int DEFAULT_PARTITIONS = 2;
  static final Log LOGGER = LogFactory.getLog(EmbeddedOttlaBroker.class);

  private final int count;
  private final int partitions;
  private final Set<String> topics = new CopyOnWriteArraySet<>();
  private final Map<String, String> properties = new HashMap<>();
  private int[] ports;
  private volatile java.util.function.Consumer<Ottla.Builder> options;
  private volatile Path project;
  private String brokerListProperty = BOOTSTRAP_SERVERS_PROPERTY;
  private volatile Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
  private volatile RunningBrokers running;

  /** Describes {@code count} brokers, and topics with {@code partitions} partitions and a replica on every broker. */
  public EmbeddedOttlaBroker(int count, int partitions, String... topics) {
    Assert.isTrue(count >= 1, () -> "count must be at least 1, not " + count);
    Assert.isTrue(partitions >= 1, () -> "partitions must be at least 1, not " + partitions);
    this.count = count;
    this.partitions = partitions;
    this.ports = new int[count];
    if (topics != null) {
      this.topics.addAll(List.of(topics));
    }
  }

  /** Reads an ottla.yaml file. A count of 1 and 2 partitions are Spring's defaults, and leave the choice to the file. */
  public EmbeddedOttlaBroker project(Path file) {
    project = file;
    return this;
  }

  /** Sets any other start option, as in {@code customize(builder -> builder.emulate("3.9"))}. */
  public synchronized EmbeddedOttlaBroker customize(java.util.function.Consumer<Ottla.Builder> customizer) {
    options = options == null ? customizer : options.andThen(customizer);
    return this;
  }

  /** Returns the control API of the running broker. */
  public Ottla ottla() {
    return running().ottla();
  }

  @Override
  public synchronized EmbeddedOttlaBroker kafkaPorts(int... kafkaPorts) {
    Assert.isTrue(
        kafkaPorts.length == count && Arrays.stream(kafkaPorts).allMatch(port -> port >= 0 && port <= 65_535),
        () ->
            "ports must have one port number for each broker, but count is "
                + count
                + " and ports is "
                + Arrays.toString(kafkaPorts)
                + ". Use 0 for a free port.");
    ports = kafkaPorts.clone();
    return this;
  }

  @Override
  public synchronized EmbeddedOttlaBroker brokerProperties(Map<String, String> brokerProperties) {
    properties.putAll(brokerProperties);
    return this;
  }

  /** Adds one broker setting. */
  public EmbeddedOttlaBroker brokerProperty(String name, Object value) {
    return brokerProperties(Map.of(name, String.valueOf(value)));
  }

  @Override
  public synchronized EmbeddedOttlaBroker brokerListProperty(String name) {
    brokerListProperty = name;
    return this;
  }

  @Override
  public EmbeddedOttlaBroker adminTimeout(int seconds) {
    adminTimeout = Duration.ofSeconds(seconds);
    return this;
  }

  /** Starts the broker unless it is running, and publishes its address as system properties. */
  @Override
  public synchronized void afterPropertiesSet() {
    if (running == null) {
      if (setsPartitions()) {
        properties.putIfAbsent("num.partitions", String.valueOf(partitions));
      }
      BrokerSettings settings = BrokerSettings.of(properties, ports);
      running = RunningBrokers.start(count, settings, topics.stream().map(this::startupTopic).toList(), project, options);
      if (isCustomized()) {
        ottla().topics().stream().filter(topic -> !topic.name().startsWith("_")).forEach(topic -> topics.add(topic.name()));
      }
      System.getProperties().putAll(addressProperties());
    }
  }

  @Override
  public synchronized void destroy() {
    RunningBrokers stopping = running;
    running = null;
    if (stopping != null) {
      stopping.close();
    }
  }

  @Override
  public String getBrokersAsString() {
    return running().bootstrapServers();
  }

  @Override
  public Set<String> getTopics() {
    return new LinkedHashSet<>(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    if (setsPartitions()) {
      return partitions;
    }
    return ottla().brokerConfigs(ottla().brokers().get(0).nodeId()).stream()
        .filter(entry -> "num.partitions".equals(entry.name()))
        .map(entry -> Integer.valueOf(entry.value())).findFirst().orElseThrow();
  }

  @Override
  public void addTopics(String... names) {
    throwFirst(addTopicsWithResults(names));
  }

  @Override
  public void addTopics(NewTopic... newTopics) {
    throwFirst(addTopicsWithResults(newTopics));
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    int perTopic = getPartitionsPerTopic();
    short replicas = (short) ottla().brokers().size();
    return create(Arrays.stream(names).distinct().map(name -> new NewTopic(name, perTopic, replicas)).toList());
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... newTopics) {
    int brokers = ottla().brokers().size();
    for (NewTopic topic : newTopics) {
      Assert.isTrue(!topics.contains(topic.name()), () -> "topic already exists: " + topic.name());
      Assert.isTrue(
          topic.replicationFactor() <= brokers,
          () -> "Topic " + topic.name() + " needs " + topic.replicationFactor() + " replicas, but count is " + brokers);
    }
    return create(List.of(newTopics));
  }

  /** Calls {@code action} with an admin client, and then closes the client. */
  public void doWithAdmin(java.util.function.Consumer<AdminClient> action) {
    try (AdminClient admin = newAdmin()) {
      action.accept(admin);
    }
  }

  /** Calls {@code action} with an admin client, closes the client, and returns the result. */
  public <T> T doWithAdminFunction(Function<AdminClient, T> action) {
    try (AdminClient admin = newAdmin()) {
      return action.apply(admin);
    }
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(new String[0]));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
    consumeFromEmbeddedTopics(consumer, false, topic);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    List<String> unknown = Arrays.stream(names).filter(name -> !topics.contains(name)).toList();
    Assert.state(
        unknown.isEmpty(),
        () -> unknown + " are not in embedded topic list " + topics + ". Add them to topics, or call addTopics.");
    Assert.state(names.length > 0, "There is no topic to consume from. Add one to topics, or call addTopics.");
    Subscription.start(consumer, List.of(names), seekToEnd);
  }

  boolean isStarted() {
    return running != null;
  }

  synchronized Map<String, Object> addressProperties() {
    Map<String, Object> addresses = new HashMap<>();
    addresses.put(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
    if (brokerListProperty != null) {
      addresses.put(brokerListProperty, getBrokersAsString());
    }
    if (ottla().schemaRegistryUrl() != null) {
      addresses.put(REGISTRY_URL_PROPERTY, ottla().schemaRegistryUrl());
    }
    return addresses;
  }

  /** Returns the TLS and login settings that a project file or the start options call for. */
  Map<String, Object> securityProperties() {
    Map<String, Object> security = isCustomized() ? ottla().clientProperties() : new HashMap<>();
    security.remove(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    return security;
  }

  private boolean isCustomized() {
    return project != null || options != null;
  }

  private boolean setsPartitions() {
    return project == null || partitions != DEFAULT_PARTITIONS;
  }

  private dev.ottla.NewTopic startupTopic(String name) {
    dev.ottla.NewTopic topic = new dev.ottla.NewTopic(name);
    if (setsPartitions()) {
      topic.partitions(partitions);
    }
    return project == null || count > 1 ? topic.replicas(count) : topic;
  }

  private RunningBrokers running() {
    RunningBrokers current = running;
    Assert.state(current != null, "The broker is not running. Call afterPropertiesSet() to start it.");
    return current;
  }

  private AdminClient newAdmin() {
    Map<String, Object> settings = securityProperties();
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, getBrokersAsString());
    return AdminClient.create(settings);
  }

  /** Uses Kafka's client, because tests expect its exceptions and can pass replica assignments. */
  private Map<String, Exception> create(List<NewTopic> newTopics) {
    AdminClient admin = newAdmin();
    try {
      Map<String, Exception> results = new HashMap<>();
      long deadlineNanos = System.nanoTime() + adminTimeout.toNanos();
      admin.createTopics(newTopics).values().forEach((name, done) -> results.put(name, failureOf(done, deadlineNanos)));
      results.forEach(
          (name, failure) -> {
            // A topic that the application has already created can be consumed from too.
            if (failure == null || failure.getCause() instanceof TopicExistsException) {
              topics.add(name);
            }
          });
      return results;
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private static Exception failureOf(KafkaFuture<Void> done, long deadlineNanos) {
    try {
      done.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return e;
    } catch (ExecutionException | TimeoutException e) {
      return e;
    }
  }

  private static void throwFirst(Map<String, Exception> results) {
    results.forEach(
        (name, failure) -> {
          if (failure != null) {
            throw new KafkaException("Cannot create topic " + name + ": " + failure, failure);
          }
        });
  }
}
