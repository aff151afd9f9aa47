package dev.ottla.testcontainers;

import static dev.ottla.testcontainers.ContainerOnly.refusal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.PortBinding;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.SelinuxContext;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.HostPortWaitStrategy;
import org.testcontainers.containers.wait.strategy.WaitStrategy;
import org.testcontainers.images.ImagePullPolicy;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.lifecycle.TestDescription;
import org.testcontainers.lifecycle.TestLifecycleAware;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * A {@link KafkaContainer} that runs Ottla as a child process, without Docker.
 *
 * <p>What needs a real container throws {@link UnsupportedOperationException}, at the latest in {@link #start()}. The
 * class is final because the hooks of a subclass, such as {@code containerIsStarted}, would never be called.
 */
public final class OttlaContainer extends KafkaContainer implements TestLifecycleAware {
  /** The deprecated KafkaContainer serves clients on 9093, and the other two classes on 9092. */
  private static final List<Integer> KAFKA_PORTS = List.of(9092, 9093);

  private final ContainerOnly containerOnly = new ContainerOnly(this);
  private final List<Consumer<Ottla.Builder>> options = new ArrayList<>();
  private volatile BrokerOutput output = new BrokerOutput();
  private volatile Ottla broker;

  /** Describes one broker on a free port, with its data in memory. */
  public OttlaContainer() {
    // The superclass insists on this name. The image is never pulled.
    super("apache/kafka");
    setWaitStrategy(new HostPortWaitStrategy());
    getEnvMap().clear();
    addEnv("KAFKA_OTTLA_SHORT_WAITS_ENABLE", "true");
  }

  /**
   * Emulates the Kafka release of an image such as {@code confluentinc/cp-kafka:7.9.2}, which is never pulled. If Ottla
   * does not know the image or cannot emulate its release, {@link #start()} fails.
   */
  public OttlaContainer(String imageName) {
    this();
    Objects.requireNonNull(imageName, "imageName");
    options.add(builder -> builder.emulate(imageName));
  }

  /** Works like {@link #OttlaContainer(String)}. */
  public OttlaContainer(DockerImageName imageName) {
    this(imageName.asCanonicalNameString());
  }

  /** Sets start options, as in {@code withOptions(ottla -> ottla.brokers(3))}. They take precedence over variables. */
  public OttlaContainer withOptions(Consumer<Ottla.Builder> customizer) {
    options.add(customizer);
    return this;
  }

  /** Returns the running broker, with its control API. */
  public Ottla ottla() {
    Ottla started = broker;
    if (started == null) {
      throw new IllegalStateException("The OttlaContainer is not started. Call start(), or use @Testcontainers and @Container.");
    }
    return started;
  }

  /** Returns the value for {@code schema.registry.url}. */
  public String getSchemaRegistryUrl() {
    String url = ottla().schemaRegistryUrl();
    if (url == null) {
      throw new IllegalStateException("The schema registry is off. Add withOptions(ottla -> ottla.schemaRegistry(true)).");
    }
    return url;
  }

  @Override
  public synchronized void start() {
    if (broker != null) {
      return;
    }
    containerOnly.refuseChanges(this);
    if (!(getWaitStrategy() instanceof HostPortWaitStrategy)) {
      throw refusal("start() already waits until the broker serves. Another wait strategy");
    }
    getExposedPorts().forEach(OttlaContainer::requireKafkaPort);
    Startables.deepStart(getDependencies()).join();
    output = new BrokerOutput();
    getLogConsumers().forEach(output::follow);
    for (int attempt = 1; broker == null; attempt++) {
      try {
        broker = builder().start();
      } catch (OttlaException e) {
        if (attempt >= getStartupAttempts()) {
          output.end();
          throw new ContainerLaunchException(e.getMessage(), e);
        }
      }
    }
  }

  private Ottla.Builder builder() {
    Ottla.Builder builder = Ottla.builder().logTo(output::add);
    // The broker translates the variables, with the code that its image uses.
    getEnvMap().forEach((name, value) -> {
      if (value != null && (name.startsWith("KAFKA_") || name.equals("CLUSTER_ID"))) {
        builder.config(name, value);
      }
    });
    if (getPortBindings().size() > 1) {
      throw refusal("A second port binding");
    }
    getPortBindings().forEach(binding -> requireKafkaPort(PortBinding.parse(binding).getExposedPort().getPort()));
    getBoundPortNumbers().forEach(builder::port);
    options.forEach(customizer -> customizer.accept(builder));
    return builder;
  }

  private static void requireKafkaPort(int port) {
    if (!KAFKA_PORTS.contains(port)) {
      throw refusal("Port " + port);
    }
  }

  /** Adds the broker's report to a failure. Testcontainers does not report failed tests to a static container. */
  @Override
  public void afterTest(TestDescription description, Optional<Throwable> failure) {
    Ottla started = broker;
    if (started != null && failure.isPresent()) {
      Exception report = new Exception(started.failureReportAfter("", failure.get()));
      report.setStackTrace(new StackTraceElement[0]);
      failure.get().addSuppressed(report);
    }
  }

  @Override
  public synchronized void stop() {
    if (broker != null) {
      broker.close();
      broker = null;
      output.end();
    }
  }

  @Override
  public String getBootstrapServers() {
    return ottla().bootstrapServers();
  }

  @Override
  public String getHost() {
    return broker == null ? "127.0.0.1" : firstAddress().getHost();
  }

  @Override
  public Integer getMappedPort(int originalPort) {
    requireKafkaPort(originalPort);
    return firstAddress().getPort();
  }

  private URI firstAddress() {
    return URI.create("//" + getBootstrapServers().split(",")[0]);
  }

  @Override
  public boolean isRunning() {
    Ottla started = broker;
    return started != null && started.isRunning();
  }

  @Override
  public boolean isCreated() {
    return isRunning();
  }

  @Override
  public String getLogs() {
    return output.text();
  }

  @Override
  public String getLogs(OutputFrame.OutputType... types) {
    return types.length == 0 || List.of(types).contains(OutputFrame.OutputType.STDOUT) ? getLogs() : "";
  }

  @Override
  public void followOutput(Consumer<OutputFrame> consumer) {
    followOutput(consumer, OutputFrame.OutputType.STDOUT);
  }

  @Override
  public void followOutput(Consumer<OutputFrame> consumer, OutputFrame.OutputType... types) {
    if (ottla().isRunning() && List.of(types).contains(OutputFrame.OutputType.STDOUT)) {
      output.follow(consumer);
    }
  }

  /** Returns "ottla", although no image runs. Spring Boot needs a name for each service connection. */
  @Override
  public String getDockerImageName() {
    return "ottla";
  }

  @Override
  public String toString() {
    return "OttlaContainer[" + (broker == null ? "not started" : getBootstrapServers()) + "]";
  }

  @Override
  public OttlaContainer withEnv(String key, String value) {
    addEnv(key, value);
    return this;
  }

  @Override
  public OttlaContainer withEnv(Map<String, String> env) {
    env.forEach(this::addEnv);
    return this;
  }

  @Override
  public OttlaContainer withStartupTimeout(Duration timeout) {
    return withOptions(builder -> builder.startTimeout(timeout));
  }

  /** Has no effect, as on a machine that has not enabled reuse. The broker ends with the JVM. */
  @Override
  public OttlaContainer withReuse(boolean reusable) {
    return this;
  }

  @Override
  public OttlaContainer withNetwork(Network network) {
    throw refusal("withNetwork");
  }

  @Override
  public OttlaContainer withListener(String listener) {
    throw refusal("withListener");
  }

  @Override
  public OttlaContainer withListener(String listener, Supplier<String> advertisedListener) {
    throw refusal("withListener");
  }

  @Override
  public OttlaContainer withCopyToContainer(Transferable transferable, String containerPath) {
    throw refusal("withCopyToContainer");
  }

  @Override
  public RemoteDockerImage getImage() {
    throw refusal("getImage");
  }

  @Override
  public void setImage(Future<String> image) {
    throw refusal("setImage");
  }

  @Override
  public void setDockerImageName(String name) {
    throw refusal("setDockerImageName");
  }

  @Override
  @Deprecated
  public String getTestHostIpAddress() {
    throw refusal("getTestHostIpAddress");
  }

  @Override
  public DockerClient getDockerClient() {
    throw refusal("ottla() manages topics, records and faults. Using execInContainer or the Docker client");
  }

  @Override
  public String getContainerId() {
    throw refusal("Copying a file, or reading the container's ID or health,");
  }

  @Override
  public InspectContainerResponse getContainerInfo() {
    throw refusal("Reading the container's name or details");
  }

  // KafkaContainer fixes the return type of its fluent methods. The remaining overrides only narrow that type.

  @Override
  public OttlaContainer withEnv(String key, Function<Optional<String>, String> mapper) {
    return (OttlaContainer) super.withEnv(key, mapper);
  }

  @Override
  public OttlaContainer withLogConsumer(Consumer<OutputFrame> consumer) {
    return (OttlaContainer) super.withLogConsumer(consumer);
  }

  @Override
  public OttlaContainer dependsOn(Startable... startables) {
    return (OttlaContainer) super.dependsOn(startables);
  }

  @Override
  public OttlaContainer dependsOn(List<? extends Startable> startables) {
    return (OttlaContainer) super.dependsOn(startables);
  }

  @Override
  public OttlaContainer dependsOn(Iterable<? extends Startable> startables) {
    return (OttlaContainer) super.dependsOn(startables);
  }

  @Override
  public OttlaContainer withStartupAttempts(int attempts) {
    return (OttlaContainer) super.withStartupAttempts(attempts);
  }

  @Override
  public OttlaContainer withExposedPorts(Integer... ports) {
    return (OttlaContainer) super.withExposedPorts(ports);
  }

  @Override
  public OttlaContainer waitingFor(WaitStrategy strategy) {
    return (OttlaContainer) super.waitingFor(strategy);
  }

  @Override
  public OttlaContainer withLabel(String key, String value) {
    return (OttlaContainer) super.withLabel(key, value);
  }

  @Override
  public OttlaContainer withLabels(Map<String, String> labels) {
    return (OttlaContainer) super.withLabels(labels);
  }

  @Override
  public OttlaContainer withImagePullPolicy(ImagePullPolicy policy) {
    return (OttlaContainer) super.withImagePullPolicy(policy);
  }

  @Override
  public OttlaContainer withNetworkAliases(String... aliases) {
    return (OttlaContainer) super.withNetworkAliases(aliases);
  }

  // start() refuses a change to these settings and names the alternative, which a compiler error would not.

  @Override
  public OttlaContainer withNetworkMode(String mode) {
    return (OttlaContainer) super.withNetworkMode(mode);
  }

  @Override
  public OttlaContainer withExtraHost(String hostname, String address) {
    return (OttlaContainer) super.withExtraHost(hostname, address);
  }

  @Override
  public OttlaContainer withAccessToHost(boolean accessible) {
    return (OttlaContainer) super.withAccessToHost(accessible);
  }

  @Override
  public OttlaContainer withCommand(String command) {
    return (OttlaContainer) super.withCommand(command);
  }

  @Override
  public OttlaContainer withCommand(String... commandParts) {
    return (OttlaContainer) super.withCommand(commandParts);
  }

  @Override
  public OttlaContainer withWorkingDirectory(String directory) {
    return (OttlaContainer) super.withWorkingDirectory(directory);
  }

  @Override
  public OttlaContainer withPrivilegedMode(boolean privileged) {
    return (OttlaContainer) super.withPrivilegedMode(privileged);
  }

  @Override
  public OttlaContainer withTmpFs(Map<String, String> mapping) {
    return (OttlaContainer) super.withTmpFs(mapping);
  }

  @Override
  public OttlaContainer withSharedMemorySize(Long bytes) {
    return (OttlaContainer) super.withSharedMemorySize(bytes);
  }

  @Override
  public OttlaContainer withCreateContainerCmdModifier(Consumer<CreateContainerCmd> modifier) {
    return (OttlaContainer) super.withCreateContainerCmdModifier(modifier);
  }

  @Override
  public OttlaContainer withStartupCheckStrategy(StartupCheckStrategy strategy) {
    return (OttlaContainer) super.withStartupCheckStrategy(strategy);
  }

  @Override
  public OttlaContainer withMinimumRunningDuration(Duration duration) {
    return (OttlaContainer) super.withMinimumRunningDuration(duration);
  }

  @Override
  @SuppressWarnings("rawtypes")
  public OttlaContainer withVolumesFrom(Container container, BindMode mode) {
    return (OttlaContainer) super.withVolumesFrom(container, mode);
  }

  @Override
  @Deprecated
  public OttlaContainer withFileSystemBind(String hostPath, String containerPath) {
    return (OttlaContainer) super.withFileSystemBind(hostPath, containerPath);
  }

  @Override
  public OttlaContainer withFileSystemBind(String hostPath, String containerPath, BindMode mode) {
    return (OttlaContainer) super.withFileSystemBind(hostPath, containerPath, mode);
  }

  @Override
  public OttlaContainer withCopyFileToContainer(MountableFile file, String containerPath) {
    return (OttlaContainer) super.withCopyFileToContainer(file, containerPath);
  }

  @Override
  public OttlaContainer withClasspathResourceMapping(String resource, String containerPath, BindMode mode) {
    return (OttlaContainer) super.withClasspathResourceMapping(resource, containerPath, mode);
  }

  @Override
  public OttlaContainer withClasspathResourceMapping(
      String resource, String containerPath, BindMode mode, SelinuxContext context) {
    return (OttlaContainer) super.withClasspathResourceMapping(resource, containerPath, mode, context);
  }
}
