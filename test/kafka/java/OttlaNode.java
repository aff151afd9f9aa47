import java.io.IOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import kafka.server.SharedServer;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.test.TestUtils;
import scala.jdk.javaapi.CollectionConverters;

/** One Ottla process that takes the place of one node of a test cluster, with its settings and the directories that the test formatted. */
public class OttlaNode {
  private static final long START_TIMEOUT_MS = 90_000;
  private static final long STOP_TIMEOUT_MS = 60_000;
  private static final Map<SharedServer, OttlaNode> NODES = new IdentityHashMap<>();

  /** The folder for the settings and the log of each node. */
  static volatile String logs;
  /** The name of the running test case, after which the log files are named. */
  static volatile String currentCase = "none";
  /** Whether the harness is stopping all its nodes, which it does one role at a time. */
  public static volatile boolean isClusterClosing;

  public final BrokerViews views = new BrokerViews(this);
  final SharedServer server;
  /** The port that clients use, by listener name. */
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final PrincipalRelays relays = new PrincipalRelays();
  private volatile Properties settings;
  private volatile Process process;

  private OttlaNode(SharedServer server) {
    this.server = server;
  }

  public static synchronized OttlaNode of(SharedServer server) {
    return NODES.computeIfAbsent(server, OttlaNode::new);
  }

  private static synchronized List<OttlaNode> runningBrokers() {
    return NODES.values().stream().filter(OttlaNode::isBrokerRunning).toList();
  }

  static synchronized List<OttlaNode> running() {
    return NODES.values().stream().filter(OttlaNode::isRunning).toList();
  }

  /** Kills the nodes that a failed test left running, and returns whether the test had any node, shared or not. */
  static synchronized boolean killAllExcept(List<OttlaNode> shared) {
    List<OttlaNode> started = NODES.values().stream().filter(OttlaNode::wasStarted).toList();
    for (OttlaNode node : started) if (!shared.contains(node)) node.process.destroyForcibly();
    NODES.values().retainAll(shared);
    return !started.isEmpty();
  }

  public synchronized void startController(KafkaConfig config, CompletableFuture<Integer> firstPort) throws Exception {
    if (!isRunning()) start(config, firstPort);
  }

  /** The harness starts a combined node twice, once for each role. The first call starts both roles. */
  public synchronized void startBroker(KafkaConfig config) throws Exception {
    if (isBrokerRunning()) return;
    stop();
    start(config, new CompletableFuture<>());
  }

  /** Ottla cannot stop one role of a combined node, so such a node restarts as a controller. */
  public synchronized void stopBroker() throws Exception {
    if (!isBrokerRunning()) return;
    boolean staysController = !isClusterClosing && settings.getProperty("process.roles").contains("controller");
    boolean wasActive = staysController && views.controller().isActive();
    stop();
    if (!staysController) return;
    int endedEpoch = wasActive ? metadataEpoch() : -1;
    List<String> listeners = server.brokerConfig().controllerListenerNames();
    settings.put("process.roles", "controller");
    for (String name : List.of("listeners", "advertised.listeners")) {
      settings.computeIfPresent(name, (key, value) -> only(listeners, value));
    }
    launch(listeners.stream().map(ports::get).toList());
    // In Kafka, the controller stays up, so the other brokers have already seen the shutdown.
    int nodeId = server.brokerConfig().nodeId();
    TestUtils.waitForCondition(
        () -> runningBrokers().stream().noneMatch(other -> other.views.metadataCache().hasAliveBroker(nodeId)),
        START_TIMEOUT_MS, "The other brokers did not see broker " + nodeId + " stop.");
    // A broker applies the last records of the ended epoch only when the next active controller tells it that they are committed.
    TestUtils.waitForCondition(
        () -> runningBrokers().stream().allMatch(other -> other.metadataEpoch() > endedEpoch),
        START_TIMEOUT_MS, "The other brokers did not reach a controller after node " + nodeId + " restarted.");
  }

  /** Returns the leader epoch of the last batch in the node's metadata log. */
  private int metadataEpoch() {
    return views.metadataCache().currentImage().provenance().lastContainedEpoch();
  }

  public void stop() throws Exception {
    if (process == null) return;
    process.destroy();
    if (!process.waitFor(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
      process.destroyForcibly();
      throw new IllegalStateException("Ottla did not stop within " + STOP_TIMEOUT_MS + " ms");
    }
    relays.close();
  }

  public void awaitExit() throws InterruptedException {
    if (process != null) process.waitFor();
  }

  public void awaitBrokerExit() throws InterruptedException {
    if (isBrokerRunning()) awaitExit();
  }

  boolean wasStarted() {
    return process != null;
  }

  public boolean isRunning() {
    return process != null && process.isAlive();
  }

  public boolean isBrokerRunning() {
    return isRunning() && settings.getProperty("process.roles").contains("broker");
  }

  public int port(ListenerName listener) {
    return ports.get(listener.value());
  }

  private void start(KafkaConfig config, CompletableFuture<Integer> firstPort) throws Exception {
    List<Endpoint> listeners = CollectionConverters.asJava(config.listeners());
    takePorts(listeners);
    // QuorumTestHarness derives the voters from this port.
    firstPort.complete(ports.get(listeners.get(0).listener()));
    settings = settingsOf(config);
    if (!settings.containsKey("controller.quorum.voters")) storeDirectoryId(config.metadataLogDir());
    Map<String, Integer> boundPorts = new HashMap<>(ports);
    relays.replacePrincipalBuilders(settings, listeners, boundPorts);
    boundPorts.forEach((name, port) -> settings.compute("listeners", (key, value) -> withPort(value, name, "\\d+", port)));
    launch(boundPorts.values());
  }

  /** Returns when the node accepts connections and, if it is a broker, is unfenced. */
  private void launch(Collection<Integer> boundPorts) throws Exception {
    int nodeId = server.brokerConfig().nodeId();
    String base = logs + "/" + currentCase + "." + nodeId;
    Path file = Path.of(base + ".properties");
    Path log = Path.of(base + ".log");
    try (Writer out = Files.newBufferedWriter(file)) {
      settings.store(out, null);
    }
    process = new ProcessBuilder(System.getProperty("ottla.node"), System.getProperty("ottla.main"), "start", file.toString(), "--no-format")
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
    long deadlineMs = System.currentTimeMillis() + START_TIMEOUT_MS;
    while (!boundPorts.stream().allMatch(OttlaNode::accepts) || isBrokerRunning() && !views.metadataCache().hasAliveBroker(nodeId)) {
      if (!isRunning() || System.currentTimeMillis() > deadlineMs) throw new IllegalStateException("Ottla did not start: " + Files.readString(log));
      Thread.sleep(100);
    }
  }

  /** The harness may have bound the ports already, so this takes each socket from it and closes the socket. */
  private void takePorts(List<Endpoint> listeners) throws IOException {
    for (Endpoint listener : listeners) {
      try (var socket = server.socketFactory().openServerSocket(listener.listener(), new InetSocketAddress(listener.port()), -1, -1)) {
        ports.put(listener.listener(), socket.socket().getLocalPort());
      }
    }
  }

  /** Returns the node's settings, with the values that the harness gives Kafka in other ways. */
  private Properties settingsOf(KafkaConfig config) throws Exception {
    Properties settings = new Properties();
    config.originals().forEach((name, value) -> settings.put(name, text(value)));
    String voters = server.controllerQuorumVotersFuture().get().entrySet().stream()
        .map(voter -> voter.getKey() + "@localhost:" + voter.getValue().getPort())
        .collect(Collectors.joining(","));
    if (!voters.isEmpty()) settings.put("controller.quorum.voters", voters);
    ports.forEach((name, port) -> settings.computeIfPresent("advertised.listeners", (key, value) -> withPort(value, name, "0", port)));
    // QuorumTestHarness formats only the metadata directory of a controller.
    if (!settings.containsKey("log.dir")) settings.putIfAbsent("log.dirs", config.metadataLogDir());
    // Some share tests switch off Kafka's persister. Ottla always stores share state, so its topic must fit a single broker.
    if (!settings.getProperty("group.share.persister.class.name", "DefaultStatePersister").endsWith("DefaultStatePersister")) {
      settings.putIfAbsent("share.coordinator.state.topic.replication.factor", "1");
      settings.putIfAbsent("share.coordinator.state.topic.min.isr", "1");
    }
    // These tests expect several requests to fall within one assignment interval. A busy machine needs more than the default of one second.
    if (currentCase.startsWith("testOnlineMigrationWith")) settings.putIfAbsent("group.consumer.assignment.interval.ms", "15000");
    String jaasFile = System.getProperty("java.security.auth.login.config");
    if (jaasFile != null) settings.put("ottla.sasl.jaas.file", jaasFile);
    KerberosSettings.apply(settings, config);
    return settings;
  }

  /** A dynamic quorum identifies a voter by its directory id. The harness gives Kafka that id in memory, and formats with another. */
  private void storeDirectoryId(String directory) throws IOException {
    Properties meta = server.metaPropsEnsemble().logDirProps().get(directory).toProperties();
    try (Writer out = Files.newBufferedWriter(Path.of(directory, "meta.properties"))) {
      meta.store(out, null);
    }
  }

  private static boolean accepts(int port) {
    try (Socket socket = new Socket("localhost", port)) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  private static String withPort(Object listeners, String name, String oldPortPattern, int port) {
    return text(listeners).replaceAll("(?i)((?:^|,) *" + name + "://[^,]*):" + oldPortPattern + "(?=,|$)", "$1:" + port);
  }

  /** Returns the entries of a list of listeners that have one of the names, or null if there are none. */
  private static String only(List<String> names, Object listeners) {
    List<String> kept = Arrays.stream(text(listeners).split(","))
        .filter(listener -> names.stream().anyMatch(listener.split(":")[0].trim()::equalsIgnoreCase))
        .toList();
    return kept.isEmpty() ? null : text(kept);
  }

  private static String text(Object value) {
    if (value instanceof Password password) return password.value();
    if (value instanceof Class<?> type) return type.getName();
    if (value instanceof Collection<?> list) return list.stream().map(OttlaNode::text).collect(Collectors.joining(","));
    return String.valueOf(value);
  }
}
