package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.ottla.Ottla;
import dev.ottla.spring.EmbeddedOttla;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the test classes that its arguments name, and prints the result of each. */
public class Uses {
  public static void main(String[] names) {
    for (String name : names) {
      var listener = new SummaryGeneratingListener();
      var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass("example.Uses$" + name)).build();
      LauncherFactory.create().execute(request, listener);
      System.out.println(name + " passed: " + listener.getSummary().getTestsSucceededCount());
      listener.getSummary().getFailures().forEach(failure -> System.out.println(name + " failed: " + failure.getException()));
    }
    System.exit(0);
  }

  static class Plain {
    @Test
    void runs() {}
  }

  @SpringBootTest(classes = Object.class)
  static class Unrelated extends Plain {}

  @EmbeddedOttla
  static class WithoutContext extends Plain {}

  @SpringBootTest(classes = Object.class)
  @EmbeddedOttla
  static class WithContext extends Plain {}

  @SpringBootTest(classes = KafkaAutoConfiguration.class)
  static class Remedy {
    static final Ottla kafka = Ottla.start();

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
      properties.add("spring.kafka.bootstrap-servers", kafka::bootstrapServers);
    }

    @Test
    void produces(@Autowired KafkaTemplate<String, String> template) {
      template.send("orders", "1000");
      assertEquals("1000", kafka.awaitRecords("orders", 1).get(0).text());
    }
  }
}
