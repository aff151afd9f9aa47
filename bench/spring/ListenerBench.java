package bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.ottla.spring.EmbeddedOttla;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTestContextBootstrapper;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Runs one Spring Boot test with the broker that the argument names, and prints the broker's time to ready. */
public final class ListenerBench {
  private static final List<Long> READY_NANOS = new ArrayList<>();

  private ListenerBench() {}

  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Application {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "billing")
    void listen(String value) {
      received.add(value);
    }
  }

  @BootstrapWith(TimingBootstrapper.class)
  @SpringBootTest(
      classes = Application.class,
      properties = {
        // If no broker starts, this fails at once instead of falling back to Spring's default address.
        "spring.kafka.bootstrap-servers=${spring.embedded.kafka.brokers}",
        "spring.kafka.consumer.auto-offset-reset=earliest"
      })
  @DirtiesContext
  abstract static class ListenerTest {
    @Test
    void receivesRecord(@Autowired KafkaTemplate<String, String> template, @Autowired Application application)
        throws InterruptedException {
      template.send("orders", "a", "12");
      assertEquals("12", application.received.poll(2, TimeUnit.MINUTES));
    }
  }

  @EmbeddedKafka(topics = "orders")
  static class WithApacheKafka extends ListenerTest {}

  @EmbeddedOttla(topics = "orders")
  static class WithOttla extends ListenerTest {}

  /** Both annotations start their broker and create its topics in a context customizer, so this times that call. */
  static class TimingBootstrapper extends SpringBootTestContextBootstrapper {
    @Override
    protected List<ContextCustomizerFactory> getContextCustomizerFactories() {
      List<ContextCustomizerFactory> factories = new ArrayList<>(super.getContextCustomizerFactories());
      List<ContextCustomizerFactory> brokers = factories.stream().filter(TimingBootstrapper::isForBroker).toList();
      factories.removeAll(brokers);
      // Spring keeps one factory of each class, so a single wrapper stands for both.
      factories.add(
          (testClass, attributes) ->
              brokers.stream()
                  .map(factory -> factory.createContextCustomizer(testClass, attributes))
                  .filter(Objects::nonNull)
                  .map(Timed::new)
                  .findFirst()
                  .orElseThrow());
      return factories;
    }

    private static boolean isForBroker(ContextCustomizerFactory factory) {
      return factory.getClass().getSimpleName().matches("Embedded(Kafka|Ottla)ContextCustomizerFactory");
    }
  }

  private record Timed(ContextCustomizer customizer) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      long startNanos = System.nanoTime();
      customizer.customizeContext(context, configuration);
      READY_NANOS.add(System.nanoTime() - startNanos);
    }
  }

  /** The argument is {@code ottla} or {@code apache}. */
  public static void main(String[] args) {
    Class<?> test = args[0].equals("ottla") ? WithOttla.class : WithApacheKafka.class;
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(test)).build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.err, true));

    // The kernel adds a child's CPU time to its parent's only when the parent has waited for it.
    long children = ProcessHandle.current().descendants().count();
    long passed = summary.getTestsSucceededCount();
    if (passed != 1 || summary.getTotalFailureCount() != 0 || READY_NANOS.size() != 1 || children != 0) {
      System.err.println(passed + " tests passed, " + READY_NANOS.size() + " brokers started, " + children + " remain");
      System.exit(1);
    }
    System.out.println("ready after " + READY_NANOS.get(0) + " ns");
    // Like the test runners of Maven and Gradle, this does not wait for leftover threads.
    System.exit(0);
  }
}
